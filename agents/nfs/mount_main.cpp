// ocf:twinsite:nfs-mount. "Started" means that the host keeps the datastore mounted whenever it
// can. An unreachable server is no failure of this host, and nothing that a restart would repair.
#include "agents/nfs/parameters.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/canonical.hpp>
#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/datastore/client.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/process/background.hpp>
#include <twinsite/process/background_service.hpp>

#include <linux/capability.h>
#include <sys/mount.h>
#include <sys/vfs.h>

#include <cerrno>
#include <future>

namespace {

using namespace twinsite;

/// Longer than a planned move of the server.
constexpr std::chrono::seconds server_timeout{8};
constexpr std::chrono::seconds reconnect_timeout{4};
constexpr std::chrono::seconds reconnect_interval{2};
constexpr std::chrono::seconds unmount_wait{2};
/// For guests that are still migrating away, or that stay because they cannot.
constexpr std::chrono::days longest_unmount{30};
/// The lease is far too long for an idle host to notice a move within the grace period, and for the
/// server to tell an idle host from a silent one.
constexpr std::chrono::seconds keepalive_interval{3};

ocf::Description mount_description() {
    return {"nfs-mount",
            "Keeps a datastore mounted",
            "Keeps a datastore mounted on /srv/twinsite/DATASTORE. Run it as a clone. No action "
            "fails or hangs because the server is unreachable: the monitor retries, and reports "
            "the problem in the node attribute twinsite-mount-DATASTORE.",
            {nfs::datastore_parameter(), nfs::ip_parameter()},
            {{"start", 30}, {"stop", 30}, {"monitor", 30, 10}, {"validate-all", 20}}};
}

class MountAgent {
public:
    explicit MountAgent(const ocf::Request& request)
        : request_(request) {}

    ocf::Outcome perform() {
        if (request_.action == "stop") {
            return ocf::outcome_of(nfs::is_datastore_name(name_) ? stop() : Status());
        }
        const Status valid = nfs::check_common_parameters(request_.values);
        if (!valid || request_.action == "validate-all") {
            return ocf::outcome_of(valid);
        }
        if (request_.action == "start") {
            return ocf::outcome_of(start());
        }
        const auto published = read_file(marker_);
        if (!published) {
            return published.error().kind == ErrorKind::not_found
                       ? ocf::Outcome::of(ocf::ExitCode::not_running)
                       : ocf::Outcome::of(published.error());
        }
        return ocf::outcome_of(request_.probe ? Status() : maintain(*published));
    }

private:
    Status start() {
        TRY(make_state_folder(marker_.parent_path()));
        TRY(write_note(marker_, "unknown"));
        return maintain("unknown");
    }

    Status maintain(const std::string& published) {
        const auto mounts = TRY(datastore::mounted_datastores());
        const std::string ip = canonical_address(request_.values.text("ip"));
        const bool mounted = mounts.contains(name_);
        if (mounted && mounts.at(name_) != ip) {
            return fail(ErrorKind::conflict, datastore::mount_point(name_) +
                                                 " is still mounted from " + mounts.at(name_));
        }
        const Deadline soon = request_.deadline.within(clock_, server_timeout);
        const Status works = mounted ? datastore::ping_server(name_, runner_, soon)
                                     : datastore::mount_datastore(name_, ip, runner_, soon);
        if (!works) {
            reconnect();
        }
        report_reachable(works.has_value());
        keep_lease_alive();
        const std::string problem = works ? "" : mounted ? "unresponsive" : "unmounted";
        if (problem != published && !works) {
            log::warning("datastore {} is {}: {}", name_, problem, works.error().message);
        }
        if ((problem != published || !works) && publish(problem)) {
            static_cast<void>(write_note(marker_, problem));
        }
        return {};
    }

    void reconnect() {
        const Status done = datastore::reconnect_if_stalled(
            name_, runner_, Deadline::after(clock_, reconnect_timeout));
        if (!done) {
            log::warning("guests may lose their locks in a failover: {}", done.error().message);
        }
    }

    /// It also runs while Pacemaker does not, because guests may.
    void keep_lease_alive() {
        const Status began = keepalive_.begin([this] {
            const process::BackgroundService service("nfs-mount(" + name_ + ")", {CAP_NET_ADMIN});
            while (read_file(marker_)) {
                const auto reply = std::async(std::launch::async, [this] {
                    struct statfs usage {};
                    ::statfs(datastore::mount_point(name_).c_str(), &usage);
                });
                while (reply.wait_for(reconnect_interval) == std::future_status::timeout) {
                    reconnect();
                }
                clock_.pause(keepalive_interval);
            }
        });
        if (!began && began.error().kind != ErrorKind::conflict) {
            log::warning("idle guests may lose their locks in a move: {}", began.error().message);
        }
    }

    void unmount_when_unused() {
        const process::BackgroundService service("nfs-mount(" + name_ + ")",
                                                 {CAP_SYS_ADMIN, CAP_NET_ADMIN});
        Deadline next_request = Deadline::after(clock_, keepalive_interval);
        poll_until(clock_, Deadline::after(clock_, longest_unmount), Milliseconds(500), [&] {
            if (next_request.passed(clock_)) { // with a timeout, because it keeps the mount busy
                next_request = Deadline::after(clock_, keepalive_interval);
                if (!datastore::ping_server(name_, runner_, next_request)) {
                    reconnect();
                }
            }
            return read_file(marker_).has_value() ||
                   ::umount2(datastore::mount_point(name_).c_str(), 0) == 0 || errno != EBUSY;
        });
    }

    /// The VM agent restarts a guest that has lost its storage only if another host has it.
    void report_reachable(bool reachable) {
        if (request_.is_from_pacemaker()) {
            const attrd::PrivateAttribute attribute{datastore::reachable_attribute(name_), runner_};
            const Deadline soon = request_.deadline.within(clock_, std::chrono::seconds(5));
            static_cast<void>(reachable ? attribute.set(request_.node(), "yes", soon)
                                        : attribute.remove(request_.node(), soon));
        }
    }

    Status publish(const std::string& problem) {
        if (!request_.is_from_pacemaker()) {
            return {};
        }
        attrd::NodeAttribute attribute(datastore::mount_attribute(name_), runner_);
        const Deadline soon = request_.deadline.within(clock_, std::chrono::seconds(5));
        return problem.empty() ? attribute.remove(soon) : attribute.set(problem, soon);
    }

    [[nodiscard]] bool is_unmounted() const {
        const auto mounts = datastore::mounted_datastores();
        return mounts && !mounts->contains(name_);
    }

    /// A mount excludes no other host, so one that remains is no reason to fence this one.
    Status stop() {
        remove_file(marker_);
        report_reachable(false);
        if (const Status ended = keepalive_.end(request_.deadline.within(clock_, unmount_wait), {});
            !ended) {
            log::warning("{}", ended.error().message);
        }
        if (is_unmounted()) {
            return {};
        }
        const Status began = process::run_in_background({}, [this] { unmount_when_unused(); });
        if (!began) {
            log::warning("datastore {} stays mounted: {}", name_, began.error().message);
        } else if (!poll_until(clock_, request_.deadline.within(clock_, unmount_wait),
                               Milliseconds(20), [&] { return is_unmounted(); })) {
            log::notice("datastore {} will be unmounted when it is no longer in use", name_);
        }
        return {};
    }

    const ocf::Request& request_;
    std::string name_ = request_.values.text("datastore");
    /// Exists while the resource is started, and holds the published value of the attribute.
    std::filesystem::path marker_ = "/run/twinsite-nfs-mount/" + name_;
    SystemClock clock_;
    process::SystemCommandRunner runner_;
    process::LockedBackground keepalive_{marker_.parent_path() / ("." + name_), clock_};
};

} // namespace

int main(int argc, char** argv) {
    return ocf::run(mount_description(), argc, argv, [](const ocf::Request& request) {
        return ocf::ActionTable{
            {request.action, [&request] { return MountAgent(request).perform(); }}};
    });
}
