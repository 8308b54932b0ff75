#include "lib/cluster/libcib.hpp"
#include "lib/cluster/xml_trees.hpp"

#include <twinsite/base/result.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/site/probe_history.hpp>
#include <twinsite/site/xml.hpp>
#include <twinsite/xml/document.hpp>

#include <crm/cib.h>
#include <crm/common/results.h>
#include <crm/common/xml.h>
#include <fmt/format.h>
#include <grp.h>
#include <libxml/parser.h>
#include <libxml/tree.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <set>

namespace twinsite::cluster {

namespace {

/// Pacemaker 2.1.5 stops escaping a value at its first non-ASCII character, so that such values
/// make its XML malformed.
void collect_unwritable(const site::Xml& element, std::set<std::string>& values) {
    for (const auto& [name, value] : element.attributes) {
        const auto first =
            std::ranges::find_if(value, [](unsigned char each) { return each > 0x7f; });
        if (std::string_view(first, value.end()).find_first_of("<&\"") != std::string_view::npos) {
            values.insert(value);
        }
    }
    for (const site::Xml& child : element.children) {
        collect_unwritable(child, values);
    }
}

/// Values that the cluster already has are its own business.
Status check_writable(const site::Xml& present, const site::Xml& wanted) {
    std::set<std::string> known;
    std::set<std::string> values;
    collect_unwritable(present, known);
    collect_unwritable(wanted, values);
    std::erase_if(values, [&](const std::string& value) { return known.contains(value); });
    if (values.empty()) {
        return {};
    }
    return fail(
        ErrorKind::invalid_config,
        fmt::format("Pacemaker cannot store <, & or \" after a non-ASCII character; nothing "
                    "was changed: {}",
                    printable(*values.begin(), 200)));
}

/// It has a root. Error internal when libxml2 cannot.
Result<xml::Document> to_document(const site::Xml& xml) {
    auto document = parse_tree(site::to_text(xml));
    if (!document) {
        return fail(ErrorKind::internal, "the configuration could not be turned into XML");
    }
    return document;
}

constexpr int answer_within_s = 30;

Error from_pacemaker(int code, std::string_view what) {
    ErrorKind kind = ErrorKind::internal;
    switch (code < 0 ? -code : code) {
    case EACCES:
    case EPERM:
        kind = ErrorKind::permission;
        break;
    case ENOTCONN:
    case ECONNREFUSED:
    case ENOENT:
        kind = ErrorKind::unreachable;
        break;
    case ETIME:
    case ETIMEDOUT:
    case EAGAIN:
        kind = ErrorKind::timeout;
        break;
    case pcmk_err_old_data:
    case pcmk_err_diff_failed:
    case pcmk_err_diff_resync:
        kind = ErrorKind::conflict;
        break;
    case pcmk_err_schema_validation:
        kind = ErrorKind::invalid_config;
        break;
    default:
        break;
    }
    return {kind, fmt::format("{}: {}", what, pcmk_strerror(code))};
}

/// Pacemaker admits root and the members of its group.
bool lacks_cib_access() {
    if (::geteuid() == 0 || std::getenv("CIB_file") != nullptr) {
        return false;
    }
    const group* clients = ::getgrnam("haclient");
    return clients != nullptr && ::getegid() != clients->gr_gid &&
           ::group_member(clients->gr_gid) == 0;
}

bool same_version(const site::Xml& a, const site::Xml& b) {
    return a.get("admin_epoch") == b.get("admin_epoch") && a.get("epoch") == b.get("epoch");
}

class LiveConfiguration final : public Configuration {
public:
    explicit LiveConfiguration(Session session)
        : session_(std::move(session)) {}

    [[nodiscard]] bool acts() const override { return std::getenv("CIB_file") == nullptr; }

    Result<site::Xml> read() override {
        auto tree = TRY(query());
        return from_tree(tree.get());
    }

    Result<std::string> revision() override {
        const auto root = TRY(query(cib_no_children));
        return site::to_text(from_tree(root.get()));
    }

    Status change(const site::Xml& before, const site::Xml& after) override {
        // A status update between reading and writing makes the replacement too old though
        // nothing that matters has changed, so it is made anew from what is there then.
        constexpr int tries = 20;
        Status done;
        for (int i = 0; i < tries; ++i) {
            auto now = read();
            if (!now) {
                return fail(ErrorKind::unreachable, now.error().in("nothing was changed").message);
            }
            if (!same_version(before, *now)) {
                return fail(ErrorKind::conflict,
                            "the cluster's configuration changed in the meantime; nothing was "
                            "changed, review the plan again");
            }
            if (const auto paths = site::erase_duplicate_probes(*now); !paths.empty()) {
                // Separately: replacing the status starts an election, which would restore them.
                TRY(remove(join(paths, "|")));
                done = fail(ErrorKind::conflict, "resources are being probed; nothing was changed");
                continue;
            }
            done = replace(*now, after);
            if (done || done.error().kind != ErrorKind::conflict) {
                break;
            }
        }
        return done;
    }

private:
    Session session_;

    Result<XmlTree> query(int options = 0) {
        xmlNode* raw = nullptr;
        const int code = session_->cmds->query(session_.get(), nullptr, &raw,
                                               options | cib_scope_local | cib_sync_call);
        XmlTree tree(raw);
        if (code < 0 || !tree) {
            return fail(from_pacemaker(code, "the cluster's configuration could not be read"));
        }
        return tree;
    }

    Status remove(const std::string& xpath) {
        const int code = session_->cmds->remove(session_.get(), xpath.c_str(), nullptr,
                                                cib_xpath | cib_multiple | cib_sync_call);
        if (code < 0) {
            return fail(ErrorKind::unreachable,
                        fmt::format("cannot update the resource history: {}; nothing was changed",
                                    pcmk_strerror(code)));
        }
        return {};
    }

    /// NOW keeps its version, so the cluster refuses it when anything has changed since.
    Status replace(const site::Xml& now, const site::Xml& after) {
        site::Xml target = now;
        const site::Xml* wanted = after.child("configuration");
        site::Xml* mine = target.child("configuration");
        if (wanted == nullptr || mine == nullptr) {
            return fail(ErrorKind::internal, "the CIB has no configuration section");
        }
        TRY(check_writable(*mine, *wanted));
        *mine = *wanted;
        const auto document = TRY(to_document(target));
        const int code = session_->cmds->replace(
            session_.get(), nullptr, xmlDocGetRootElement(document.get()), cib_sync_call);
        if (code >= 0) {
            return {};
        }
        Error error = from_pacemaker(code, "the cluster rejected the change");
        switch (error.kind) {
        case ErrorKind::conflict:
        case ErrorKind::invalid_config:
        case ErrorKind::permission:
            return fail(std::move(error));
        default:
            // It may have taken it and died before it could say so.
            return fail(ErrorKind::timeout,
                        fmt::format("the cluster did not confirm the change: {}; run \"twinsite "
                                    "plan\" when it is reachable again",
                                    pcmk_strerror(code)));
        }
    }
};

} // namespace

Result<std::unique_ptr<Configuration>> open_configuration() {
    static const bool schemas_loaded = [] {
        crm_xml_init();
        return true;
    }();
    static_cast<void>(schemas_loaded);
    cib_t* raw = cib_new();
    if (raw == nullptr) {
        return fail(ErrorKind::internal, "could not create a CIB connection");
    }
    raw->call_timeout = answer_within_s;
    const int code = raw->cmds->signon(raw, "twinsite", cib_command);
    Session session(raw);
    if (code < 0) {
        // libcib reports a rejected user as it does a daemon that is not running.
        return fail(from_pacemaker(
            code, fmt::format("cannot connect to the cluster on this node ({})",
                              lacks_cib_access() ? "permission denied: run twinsite as root"
                                                 : "is Pacemaker running?")));
    }
    return std::make_unique<LiveConfiguration>(std::move(session));
}

} // namespace twinsite::cluster
