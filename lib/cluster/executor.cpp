#include "lib/cluster/libcib.hpp"

#include <twinsite/base/handle.hpp>
#include <twinsite/cluster/executor.hpp>

#include <crm/cib.h>
#include <crm/common/xml.h>
#include <crm/lrmd.h>
#include <fmt/format.h>

#include <cerrno>
#include <utility>

namespace twinsite::cluster {

namespace {

constexpr const char* client_name = "twinsited";
constexpr int answer_within_s = 2;
constexpr int most_at_once = 100;

/// The library's callback is handed nothing of ours.
std::vector<ActionResult> results;

void on_event(lrmd_event_data_t* event) {
    if (event->type == lrmd_event_exec_complete) {
        results.push_back({.call = event->call_id,
                           .exit_code = event->op_status == PCMK_EXEC_DONE
                                            ? std::optional<int>(event->rc)
                                            : std::nullopt,
                           .reason = event->exit_reason == nullptr ? "" : event->exit_reason});
    }
}

tl::unexpected<Error> silent(std::string_view who, int code) {
    // The executor's library says ECOMM for each request that got no answer.
    const bool maybe = code == -ETIME || code == -ETIMEDOUT || code == -ECOMM;
    return fail(maybe ? ErrorKind::timeout : ErrorKind::unreachable,
                fmt::format("{}: {}", who, pcmk_strerror(code)));
}

/// A set that stands elsewhere, or holds under a rule, counts too: in doubt it is left to
/// Pacemaker.
std::string hands_off_path(const std::string& resource, const std::string& node) {
    constexpr const char* is_true = "contains(' true yes on y 1 ', concat(' ', translate(@value, "
                                    "'TRUEYSON', 'trueyson'), ' '))";
    constexpr const char* is_false =
        "contains(' false no off n 0 ', concat(' ', translate(@value, 'FALSENO', 'falseno'), ' '))";
    const std::string says_so =
        fmt::format("[@id-ref or nvpair[@id-ref or (starts-with(@name, 'is-managed') and not({})) "
                    "or (starts-with(@name, 'maintenance') and not({}))]]",
                    is_true, is_false);
    return fmt::format(
        "(/cib/configuration/resources//primitive[@id='{0}']/ancestor-or-self::*/meta_attributes"
        " | "
        "/cib/configuration/resources/template[@id=/cib/configuration/resources//"
        "primitive[@id='{0}']/@template]/meta_attributes"
        " | /cib/configuration/rsc_defaults/meta_attributes | /cib/configuration/crm_config/*"
        " | /cib/configuration/nodes/node[@uname='{1}']/instance_attributes){2}",
        resource, node, says_so);
}

class LocalExecutor final : public Executor {
public:
    LocalExecutor() { crm_xml_init(); }

    Result<bool> is_monitored(const std::string& resource) override {
        TRY(connect());
        GList* operations = nullptr;
        const int code = link_->cmds->get_recurring_ops(
            link_.get(), resource.c_str(), answer_within_s * 1000, lrmd_opt_none, &operations);
        const bool any = operations != nullptr;
        g_list_free_full(operations,
                         [](void* each) { lrmd_free_op_info(static_cast<lrmd_op_info_t*>(each)); });
        return code >= 0 || code == -ENODEV ? Result<bool>(any) : broken(code);
    }

    Result<bool> is_managed(const std::string& resource, const std::string& node) override {
        if ((resource + node).find('\'') != std::string::npos) {
            return false; // XPath has no way to quote a quote
        }
        const Session session(cib_new());
        if (!session) {
            return silent("the CIB", -ENOMEM);
        }
        session->call_timeout = answer_within_s;
        int code = session->cmds->signon(session.get(), client_name, cib_command);
        if (code < 0) {
            return silent("the CIB", code);
        }
        xmlNode* raw = nullptr;
        code = session->cmds->query(
            session.get(), hands_off_path(resource.substr(0, resource.find(':')), node).c_str(),
            &raw, cib_xpath | cib_scope_local | cib_sync_call);
        const XmlTree found(raw);
        return code >= 0 || code == -ENXIO ? Result<bool>(code == -ENXIO) : silent("the CIB", code);
    }

    Result<int> begin(const Action& action) override {
        TRY(connect());
        lrmd_key_value_t* parameters = nullptr; // exec() frees them
        for (const auto& [name, value] : action.parameters) {
            parameters = lrmd_key_value_add(parameters, name.c_str(), value.c_str());
        }
        const int call = link_->cmds->exec(
            link_.get(), action.resource.c_str(), action.name.c_str(), nullptr, 0,
            static_cast<int>(action.timeout.count()), 0,
            action.recorded ? lrmd_opt_none : lrmd_opt_notify_orig_only, parameters);
        return call > 0 ? Result<int>(call) : broken(call);
    }

    std::vector<ActionResult> take_results() override {
        dispatch();
        return std::exchange(results, {});
    }

    Status alert(const Alert& alert) override {
        constexpr int timeout_ms = 30'000; // Pacemaker's default
        TRY(connect());
        lrmd_key_value_t* variables = nullptr; // exec_alert() frees them
        for (const auto& [name, value] : alert.environment) {
            variables = lrmd_key_value_add(variables, name.c_str(), value.c_str());
        }
        const int code = link_->cmds->exec_alert(link_.get(), alert.id.c_str(), alert.agent.c_str(),
                                                 timeout_ms, variables);
        if (code == -E2BIG) { // the executor's answer when it cannot run the agent
            return fail(ErrorKind::not_installed, "Pacemaker cannot run " + alert.agent);
        }
        return code < 0 ? Status(broken(code)) : Status();
    }

private:
    /// Not lrmd_dispatch(): it spins for ever on a connection that has ended (2.1.5 to 3.0.1).
    static void dispatch() {
        for (int i = 0; i < most_at_once && g_main_context_iteration(nullptr, FALSE) != FALSE;
             ++i) {
        }
    }

    Status connect() {
        dispatch();
        if (link_ && link_->cmds->is_connected(link_.get()) != FALSE) {
            return {};
        }
        link_.reset(lrmd_api_new());
        link_->cmds->set_callback(link_.get(), on_event);
        const int code = link_->cmds->connect(link_.get(), client_name, nullptr);
        return code < 0 ? Status(broken(code)) : Status();
    }

    /// A late answer would be taken for the next one.
    tl::unexpected<Error> broken(int code) {
        link_.reset();
        return silent("Pacemaker's executor", code);
    }

    CHandle<lrmd_t, lrmd_api_delete> link_;
};

} // namespace

std::unique_ptr<Executor> open_executor() {
    return std::make_unique<LocalExecutor>();
}

} // namespace twinsite::cluster
