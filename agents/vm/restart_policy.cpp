#include "agents/vm/restart_policy.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/log/log.hpp>

#include <fstream>

namespace twinsite::vm {

namespace {

std::string domain_log_tail(const std::filesystem::path& path) {
    constexpr std::streamoff size = 8192;
    std::ifstream file(path, std::ios::binary | std::ios::ate);
    file.seekg(std::max<std::streamoff>(0, std::streamoff(file.tellg()) - size));
    std::string text(size, '\0');
    file.read(text.data(), size);
    text.resize(static_cast<std::size_t>(file.gcount()));
    return text;
}

class RestartPolicy {
public:
    RestartPolicy(const Context& context, const std::function<ocf::Outcome()>& act)
        : context_(context)
        , act_(act)
        , guest_(context.note.read())
        , failure_note_(context.note_folder / file_name(context.request.resource(), "failed")) {}

    /// A host that fails runs no stop action, so the mark is still there at the recovery.
    ocf::Outcome start() {
        remove_file(failure_note_);
        if (!context_.settings.restart_on_failure && is_marked() && !guest_) {
            if (disable("its host failed")) {
                mark(false);
            }
            return ocf::Outcome::of(ocf::ExitCode::error,
                                    "not restarted after a failure, because restart_on_failure is "
                                    "false: run \"twinsite vm start\"");
        }
        return reload();
    }

    ocf::Outcome reload() {
        ocf::Outcome outcome = act_();
        if (outcome.code == ocf::ExitCode::success &&
            is_marked() == context_.settings.restart_on_failure) {
            mark(!context_.settings.restart_on_failure);
        }
        return outcome;
    }

    ocf::Outcome monitor() {
        bool first = !read_file(failure_note_);
        // In advance, because a monitor that times out is killed.
        if (const Status noted = write_note(failure_note_, ""); !noted) {
            log::warning("{}", noted.error().message);
            first = false;
        }
        ocf::Outcome outcome = act_();
        if (outcome.code == ocf::ExitCode::success || outcome.code == ocf::ExitCode::degraded) {
            remove_file(failure_note_);
        }
        // A shutdown is not a failure: Pacemaker gets one monitor interval to stop the resource.
        if (first && outcome.code == ocf::ExitCode::not_running &&
            !context_.settings.restart_on_shutdown && has_shut_down() &&
            disable("the guest shut down")) {
            return ocf::Outcome::ok();
        }
        return outcome;
    }

    /// The change of target-role aborts the transition before the start that would follow.
    ocf::Outcome stop() {
        if (!guest_) {
            return act_(); // it has migrated away, or never ran here
        }
        // "vm restart" and "shutdown" end the guest in maintenance mode, where no monitor runs.
        bool decided = true;
        if (read_file(failure_note_)) {
            const bool shut_down = has_shut_down();
            if (!(shut_down ? context_.settings.restart_on_shutdown
                            : context_.settings.restart_on_failure)) {
                decided = disable(shut_down ? "the guest shut down" : "the guest failed");
            }
        }
        ocf::Outcome outcome = act_();
        if (outcome.code == ocf::ExitCode::success) {
            remove_file(failure_note_);
            if (decided && !context_.settings.restart_on_failure) {
                mark(false);
            }
        }
        return outcome;
    }

private:
    [[nodiscard]] bool is_marked() const {
        return !context_.request.meta(vm_attribute::active).empty();
    }

    [[nodiscard]] bool has_shut_down() const {
        return guest_ && ends_with_guest_shutdown(domain_log_tail(context_.domain_log_directory /
                                                                  (guest_->name + ".log")));
    }

    /// An error never fails the action: a failed stop would fence the host.
    bool set_meta(const std::string& name, const std::string& value) {
        const Status done = value.empty()
                                ? change_resource(context_, {"--meta", "--delete-parameter", name})
                                : change_resource(context_, {"--meta", "--set-parameter", name,
                                                             "--parameter-value", value});
        if (!done) {
            log::warning("the restart policy may not take effect: cannot change {}: {}", name,
                         done.error().message);
        }
        return done.has_value();
    }

    void mark(bool active) { set_meta(vm_attribute::active, active ? "true" : ""); }

    bool disable(std::string_view cause) {
        log::notice("{}: disabling the resource, as its restart policy requires", cause);
        return set_meta("target-role", "Stopped");
    }

    const Context& context_;
    const std::function<ocf::Outcome()>& act_;
    std::optional<DomainIdentity> guest_; ///< that this host was running before the action
    std::filesystem::path failure_note_;  ///< exists if the last monitor found no working guest
};

} // namespace

bool ends_with_guest_shutdown(std::string_view log) {
    bool shut_down = false;
    bool killed = false;
    for (const std::string_view line : lines(log)) {
        const auto has = [&](std::string_view text) {
            return line.find(text) != std::string_view::npos;
        };
        if (has(": starting up ")) {
            shut_down = killed = false;
        } else if (has(": terminating on signal ")) {
            // qemu reports a signal as a shutdown. libvirt sends one after the guest's own.
            killed = !has("libvirtd") && !has("virtqemud") && !has("<unknown process>");
        } else if (has(": shutting down, reason=")) {
            shut_down = line.ends_with("reason=shutdown");
        }
    }
    return shut_down && !killed;
}

ocf::Outcome with_restart_policy(const Context& context, const std::function<ocf::Outcome()>& act) {
    const ocf::Request& request = context.request;
    const bool is_default = context.settings.restart_on_failure &&
                            context.settings.restart_on_shutdown &&
                            request.meta(vm_attribute::active).empty();
    if (is_default || request.probe || !request.is_from_pacemaker()) {
        return act();
    }
    RestartPolicy policy(context, act);
    if (request.action == "start") {
        return policy.start();
    }
    if (request.action == "stop") {
        return policy.stop();
    }
    if (request.action == "monitor") {
        return policy.monitor();
    }
    return request.action == "reload-agent" || request.action == "migrate_from" ? policy.reload()
                                                                                : act();
}

} // namespace twinsite::vm
