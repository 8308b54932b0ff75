#include <twinsite/arbiter/local_activity.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <optional>
#include <system_error>

namespace twinsite::arbiter {

namespace {

constexpr std::string_view vm_mark_prefix = "vm_";
constexpr std::string_view lun_mark_prefix = "lun_";
/// Longer than it takes to prove that a host has self-fenced.
constexpr Milliseconds longest_claim{45'000};

/// Returns false if DIRECTORY exists, but cannot be listed.
bool visit_files(const std::filesystem::path& directory, const auto& visit) {
    std::error_code error;
    for (std::filesystem::directory_iterator file(directory, error);
         !error && file != std::filesystem::directory_iterator(); file.increment(error)) {
        visit(file->path());
    }
    return !error || error == std::errc::no_such_file_or_directory;
}

bool names_a_process(const std::filesystem::path& pid_file) {
    const auto pid = parse_integer(trim(read_file(pid_file).value_or("")), 1, INT32_MAX);
    std::error_code error;
    return pid && std::filesystem::exists("/proc/" + std::to_string(*pid), error);
}

/// libvirt leaves a status file behind if it is not running when the guest ends.
bool names_a_xen_domain(const std::filesystem::path& status_file) {
    constexpr std::string_view key = "<domain type='xen' id='";
    const std::string text = read_file(status_file).value_or("");
    const std::size_t at = text.find(key);
    if (at == std::string::npos) {
        return false;
    }
    const std::size_t id = at + key.size();
    const std::string disk = "vbd-" + text.substr(id, text.find('\'', id) - id) + "-";
    bool found = false;
    return !visit_files("/sys/bus/xen-backend/devices", [&](const std::filesystem::path& device) {
        found |= device.filename().string().starts_with(disk);
    }) || found;
}

} // namespace

Status LocalActivity::mark(std::string_view name, bool active) const {
    if (name.find('/') != std::string_view::npos) {
        return fail(ErrorKind::invalid_config, "invalid resource name: " + printable(name));
    }
    if (!active) {
        remove_file(directory() / name);
        return {};
    }
    TRY(make_state_folder(directory()));
    return write_note(directory() / name, "");
}

Status LocalActivity::mark_lun(std::string_view lun, bool active) const {
    return mark(std::string(lun_mark_prefix).append(lun), active);
}

Status LocalActivity::mark_vm(std::string_view resource, bool active) const {
    return resource.starts_with(vm_mark_prefix) ? mark(resource, active) : Status();
}

Status LocalActivity::claim_vm(std::string_view resource, Clock& clock,
                               const Deadline& deadline) const {
    if (!resource.starts_with(vm_mark_prefix)) {
        return {}; // not a VM of the topology
    }
    TRY(mark(resource, true));
    const std::vector<std::string> words{std::string(question::elsewhere),
                                         std::string(resource.substr(vm_mark_prefix.size()))};
    Result<Reply> reply = Reply{};
    std::optional<Reply> objection;
    poll_until(clock, deadline.within(clock, longest_claim), Milliseconds(300), [&] {
        reply = ask(words, clock, deadline.within(clock, Milliseconds(5'000)), socket_);
        if (!reply) {
            return false;
        }
        if (!objection && reply->proof == Proof::given) {
            objection = *reply;
        }
        return reply->proof == Proof::refused ||
               (objection && objection->revision != reply->revision);
    });
    if (!reply) {
        return fail(reply.error());
    }
    // Pacemaker scheduled this start without knowing what a host that has since joined is running.
    if (objection && objection->revision != reply->revision) {
        return fail(ErrorKind::conflict, objection->reason);
    }
    return reply->proof == Proof::refused ? Status() : fail(ErrorKind::conflict, reply->reason);
}

Activity LocalActivity::read_marks() const {
    Activity activity;
    const auto add_mark = [&](const std::filesystem::path& file) {
        const std::string name = file.filename();
        if (name.starts_with(vm_mark_prefix)) {
            activity.vms.insert(name.substr(vm_mark_prefix.size()));
        } else if (name.starts_with(lun_mark_prefix)) {
            activity.luns.insert(name.substr(lun_mark_prefix.size()));
        }
    };
    activity.known = visit_files(directory(), add_mark);
    return activity;
}

Activity LocalActivity::read(const std::filesystem::path& pid_files) const {
    Activity activity = read_marks();
    const auto add_domain = [&](const std::filesystem::path& file) {
        // driver.pid belongs to libvirt itself.
        if (file.extension() == ".pid" && file.stem() != "driver" && names_a_process(file)) {
            activity.vms.insert(file.stem().string());
        }
    };
    const auto add_xen_domain = [&](const std::filesystem::path& file) {
        if (file.extension() == ".xml" && names_a_xen_domain(file)) {
            activity.vms.insert(file.stem().string());
        }
    };
    activity.known = activity.known && visit_files(pid_files, add_domain) &&
                     visit_files(pid_files.parent_path() / "libxl", add_xen_domain);
    return activity;
}

} // namespace twinsite::arbiter
