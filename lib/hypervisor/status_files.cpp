#include "lib/hypervisor/status_files.hpp"

#include "lib/hypervisor/resource_mark.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/hypervisor/definition.hpp>

#include <pwd.h>

#include <functional>
#include <system_error>

namespace twinsite::hypervisor {

namespace {

constexpr unsigned most_files = 4096; // more guests than any host has

using Look = std::function<bool(const std::filesystem::path& file)>;

/// Until LOOK says false.
void for_each_status_file(const std::filesystem::path& folder, const Look& look) {
    std::error_code error;
    unsigned files = 0;
    for (std::filesystem::directory_iterator entry(folder, error);
         !error && entry != std::filesystem::directory_iterator() && files < most_files;
         entry.increment(error)) {
        if (entry->path().extension() == ".xml" && (++files, !look(entry->path()))) {
            return;
        }
    }
}

std::optional<DomainIdentity> identity_of(const xml::Element& domain) {
    const auto identity = parse_identity(domain.dump());
    return identity && !identity->uuid.empty() ? std::optional(*identity) : std::nullopt;
}

/// "+64055:+64055" as libvirt makes it, or the names that an administrator wrote.
std::optional<uid_t> owner_in(const std::string& label) {
    const std::string user = label.substr(0, label.find(':'));
    if (const auto number =
            parse_integer(user.substr(user.starts_with('+') ? 1 : 0), 0, UINT32_MAX - 1)) {
        return static_cast<uid_t>(*number);
    }
    const passwd* entry = user.empty() ? nullptr : ::getpwnam(user.c_str());
    return entry == nullptr ? std::nullopt : std::optional(entry->pw_uid);
}

std::optional<uid_t> process_owner(const xml::Element& domain) {
    for (const xml::Element& label : domain.children("seclabel")) {
        if (label.attribute("model") == "dac") {
            return owner_in(label.child("label").text());
        }
    }
    return std::nullopt;
}

/// See qemuMigrationSrcConfirmPhase and qemuProcessRecoverMigrationOut.
bool is_handed_over(const xml::Element& status) {
    const xml::Element job = status.child("job");
    const xml::Element domain = status.child("domain");
    return status.attribute("state") == "paused" && job.attribute("async") == "migration out" &&
           job.attribute("phase") == "confirm3" && !domain.child("os").child("nvram") &&
           !domain.child("devices").child("tpm");
}

} // namespace

/// A file is <domstatus pid='...'><domain>...</domain></domstatus>.
std::optional<StatusEntry> read_status_file(const std::filesystem::path& file) {
    const auto text = read_file(file);
    const auto document = text ? xml::parse(*text) : fail(text.error());
    if (!document) {
        return std::nullopt;
    }
    const xml::Element status = xml::root_of(*document);
    const xml::Element domain = status.child("domain");
    const auto identity = identity_of(domain);
    if (!identity) {
        return std::nullopt;
    }
    const auto pid = parse_integer(status.attribute("pid"), 2, INT32_MAX);
    const std::string state = status.attribute("state");
    return StatusEntry{
        .identity = *identity,
        .process = static_cast<pid_t>(pid.value_or(-1)),
        .process_owner = process_owner(domain),
        .marked_for = domain.child("metadata").child("resource", mark_namespace).attribute("name"),
        .at_rest = (state == "running" || state == "paused") && !status.child("job"),
        .handed_over = is_handed_over(status)};
}

std::vector<StatusEntry> read_status_files(const std::filesystem::path& folder) {
    std::vector<StatusEntry> entries;
    for_each_status_file(folder, [&](const std::filesystem::path& file) {
        if (auto entry = read_status_file(file); entry) {
            entries.push_back(std::move(*entry));
        }
        return true;
    });
    return entries;
}

namespace {

/// What TAKE makes of the first <domain> that it takes.
template <typename T>
std::optional<T> first_taken(const std::filesystem::path& folder,
                             const std::function<std::optional<T>(const xml::Element&)>& take) {
    std::optional<T> taken;
    for_each_status_file(folder, [&](const std::filesystem::path& file) {
        const auto text = read_file(file);
        const auto document = text ? xml::parse(*text) : fail(text.error());
        taken = take(document ? xml::root_of(*document).child("domain") : xml::Element());
        return !taken;
    });
    return taken;
}

} // namespace

std::optional<DomainIdentity> marked_in_status_files(const std::filesystem::path& folder,
                                                     std::string_view resource) {
    return first_taken<DomainIdentity>(folder, [resource](const xml::Element& domain) {
        return carries_mark(domain, resource) ? identity_of(domain) : std::nullopt;
    });
}

std::optional<Definition> copied_in_status_files(const std::filesystem::path& folder,
                                                 const DomainIdentity& identity,
                                                 std::string_view resource) {
    const auto take = [&](const xml::Element& domain, bool ours) -> std::optional<Definition> {
        const auto there = identity_of(domain);
        if (!there || there->uuid != identity.uuid || !carries_mark(domain) ||
            (there->name == identity.name || carries_mark(domain, resource)) != ours) {
            return std::nullopt;
        }
        auto definition = parse_definition(domain.dump());
        return definition ? std::optional(std::move(*definition)) : std::nullopt;
    };
    const auto first = [&](bool ours) {
        return first_taken<Definition>(
            folder, [&](const xml::Element& domain) { return take(domain, ours); });
    };
    // A file that was left behind says nothing while there is one of our own.
    auto other = first(false);
    return other && !first(true) ? std::move(other) : std::nullopt;
}

} // namespace twinsite::hypervisor
