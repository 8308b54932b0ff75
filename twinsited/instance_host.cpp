// The real host behind InstanceSurvey.
#include "twinsited/instance_survey.hpp"

#include <twinsite/daemon/protocol.hpp>
#include <twinsite/grant/domain.hpp>
#include <twinsite/guard/permit.hpp>
#include <twinsite/hypervisor/guest_process.hpp>
#include <twinsite/multipath/domain.hpp>

#include <fmt/format.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

namespace twinsite::daemon {

namespace {

constexpr Milliseconds grant_query_timeout{3000};

/// libvirt leaves a status file behind if it dies before the guest, and process IDs are reused.
bool is_process_of(const Instance& instance) {
    const auto process = hypervisor::QemuProcesses().glance(instance.domain.definition.identity);
    return process && process->pid == instance.process;
}

/// Parses a status file only when it has changed.
class RunningInstances {
public:
    std::vector<Instance> operator()() {
        auto previous = std::exchange(files_, {});
        std::vector<Instance> running;
        std::error_code error;
        for (std::filesystem::directory_iterator each(hypervisor::GuestFolders().pid_files, error);
             !error && each != std::filesystem::directory_iterator(); each.increment(error)) {
            const std::filesystem::path& path = each->path();
            if (path.extension() != ".xml") {
                continue;
            }
            File& file = files_[path] = std::move(previous[path]);
            if (const std::string stamp = stamp_of(path); stamp != file.stamp || !file.instance) {
                file = {stamp, read(path)};
            }
            if (file.instance && hypervisor::process_with_id(file.instance->process)) {
                running.push_back(*file.instance);
            } else {
                file.instance.reset();
            }
        }
        return running;
    }

private:
    struct File {
        std::string stamp;
        std::optional<Instance> instance;
    };

    static std::optional<Instance> read(const std::filesystem::path& path) {
        const auto instance = hypervisor::read_domain_instance(path);
        return instance && is_process_of(*instance) ? instance : std::nullopt;
    }

    std::map<std::filesystem::path, File> files_;
};

Result<grant::Standing> ask_for_standing(const Instance& instance, const guard::ManagedVm& vm) {
    SystemClock clock;
    const std::string key_file = vm.parameter("grant_key_file");
    grant::NetworkClient client(clock, key_file.empty() ? grant::default_key_file : key_file);
    const auto targets = TRY(grant::parse_targets(vm.parameter("grant_targets")));
    const hypervisor::Definition& domain = instance.domain.definition;
    process::SystemCommandRunner runner;
    const multipath::Host host{runner, clock};
    const auto of_host =
        multipath::used_attachments(host, domain).and_then([&](const multipath::Attachments& all) {
            return multipath::check_grants(host, all, Deadline::after(clock, grant_query_timeout));
        });
    const auto of_qemu = grant::check_domain(client, domain.xml, targets, clock,
                                             Deadline::after(clock, grant_query_timeout));
    return TRY(grant::worse_of(of_host, of_qemu)).standing;
}

/// SIGKILL, because qemu would wait forever to flush the disks that it has lost.
Status kill_instance(const Instance& instance) {
    const std::string name = fmt::format("process {}", instance.process);
    const FileDescriptor handle(static_cast<int>(::syscall(SYS_pidfd_open, instance.process, 0)));
    if (!handle.valid()) {
        return fail(error_from_errno(errno, name));
    }
    if (!is_process_of(instance)) {
        return fail(ErrorKind::conflict, name + " is no longer that guest");
    }
    if (::syscall(SYS_pidfd_send_signal, handle.get(), SIGKILL, nullptr, 0) != 0) {
        return fail(error_from_errno(errno, name));
    }
    return {};
}

} // namespace

InstanceHost local_instance_host() {
    return {RunningInstances(), ask_for_standing, kill_instance,
            [] { return ::access(guard::override_file, F_OK) == 0; }};
}

} // namespace twinsite::daemon
