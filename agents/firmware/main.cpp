// twinsite-firmware-state(8)
#include "agents/firmware/file_system.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/firmware_state.hpp>
#include <twinsite/firmware/swtpm.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/process/background.hpp>
#include <twinsite/process/background_service.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/xml/document.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/capability.h>
#include <poll.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <sysexits.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <optional>

namespace {

using namespace twinsite;
using firmware::Attachment;

constexpr Milliseconds exit_timeout{3000};
constexpr Milliseconds retry_time{10000};
constexpr Milliseconds mount_timeout{30000};
constexpr Milliseconds version_timeout{10000};
constexpr std::string_view mounted_reply = "mounted";

/// Returns the lock that the server holds for as long as it can write.
Result<FileDescriptor> unmount(const Attachment& attachment) {
    const std::string directory = firmware_state::directory(attachment.uuid);
    // MNT_FORCE ends the server even if another mount namespace has a copy of the mount.
    ::umount2(directory.c_str(), MNT_FORCE | MNT_DETACH | UMOUNT_NOFOLLOW);
    ::rmdir(directory.c_str());
    SystemClock clock;
    Result<FileDescriptor> lock;
    poll_until(clock, Deadline::after(clock, exit_timeout), Milliseconds(20), [&] {
        lock = try_lock_file(fmt::format("/run/twinsite-firmware-{}.lock", attachment.uuid));
        return lock.has_value();
    });
    if (!lock) {
        return fail(lock.error().in("an earlier write to the firmware volume has not ended"));
    }
    return lock;
}

Result<firmware::State> load_with_retries(const Attachment& attachment) {
    SystemClock clock;
    Result<firmware::State> state;
    poll_until(clock, Deadline::after(clock, retry_time), Milliseconds(500), [&] {
        state = firmware::load_state(destination_of(attachment));
        return state || state.error().kind == ErrorKind::protocol ||
               state.error().kind == ErrorKind::invalid_config;
    });
    return state;
}

void prepare_server() {
    std::signal(SIGPIPE, SIG_IGN);
    static_cast<void>(write_attribute("/proc/self/oom_score_adj", "-1000"));
    // Detect a failed target as quickly as qemu does.
    ::setenv("LIBISCSI_TCP_USER_TIMEOUT", "5000", 0);
    ::setenv("LIBISCSI_TCP_KEEPIDLE", "2", 0);
    ::setenv("LIBISCSI_TCP_KEEPINTVL", "1", 0);
}

[[noreturn]] void run_server(const Attachment& attachment, const std::string& status_file,
                             FileDescriptor parent) {
    prepare_server();
    const process::BackgroundService service(firmware_state::program,
                                             {CAP_SYS_ADMIN, CAP_DAC_OVERRIDE}); // for the mount
    const auto reply = [&](std::string_view text) {
        if (parent.valid() && ::write(parent.get(), text.data(), text.size()) < 0) {
            std::_Exit(EXIT_FAILURE);
        }
        parent.reset();
    };
    std::optional<firmware::Writer> writer; // never destroyed: it may be blocked in I/O
    const Status served = load_with_retries(attachment).and_then([&](const firmware::State& state) {
        const std::filesystem::path directory = firmware_state::directory(attachment.uuid);
        ::umask(022);
        ::mkdir(directory.parent_path().c_str(), 0711);
        ::mkdir(directory.c_str(), 0711);
        return firmware::serve_files(directory, state,
                                     writer.emplace(destination_of(attachment), state), status_file,
                                     [&] { reply(mounted_reply); });
    });
    if (!served) {
        log::error("{} ({}): {}", attachment.domain, attachment.name(), served.error().message);
        reply(served.error().message);
    }
    std::_Exit(served ? EXIT_SUCCESS : EXIT_FAILURE);
}

Status start_server(const Attachment& attachment, const std::string& status_file) {
    const FileDescriptor lock = TRY(unmount(attachment));
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) {
        return fail(error_from_errno(errno, "pipe"));
    }
    const FileDescriptor reading(ends[0]);
    FileDescriptor writing(ends[1]);
    const pid_t server = TRY(process::fork_background({lock.get(), writing.get()}, [&] {
        run_server(attachment, status_file, std::move(writing));
    }));
    writing.reset();
    pollfd waiting{reading.get(), POLLIN, 0};
    std::array<char, 1024> reply{};
    if (::poll(&waiting, 1, static_cast<int>(mount_timeout.count())) <= 0 ||
        ::read(reading.get(), reply.data(), reply.size() - 1) <= 0) {
        ::kill(server, SIGKILL);
        return fail(ErrorKind::timeout, attachment.name() + " is not responding");
    }
    return reply.data() == mounted_reply ? Status() : fail(ErrorKind::conflict, reply.data());
}

Status switch_volume(const Attachment& attachment) {
    const std::string directory = firmware_state::directory(attachment.uuid);
    if (::setxattr(directory.c_str(), firmware::switch_attribute, attachment.xml.data(),
                   attachment.xml.size(), XATTR_REPLACE) != 0) { // fails on any other file system
        return fail(error_from_errno(
            errno, fmt::format("cannot switch to {} (see the system log)", attachment.name())));
    }
    return {};
}

/// The status file for serve_files(), if the installed swtpm needs one.
Result<std::string> check_installed_swtpm(const Attachment& attachment) {
    const std::string version = TRY(process::SystemCommandRunner().run_ok(
        {{"swtpm", "--version"}, {}, {}}, Deadline::after(SystemClock(), version_timeout)));
    TRY(firmware::check_swtpm_version(version));
    return firmware::saves_state_on_exit(version)
               ? fmt::format("/run/libvirt/qemu/{}.xml", attachment.domain)
               : "";
}

Status perform(std::string_view verb) {
    const std::string domain = TRY(read_input("-", xml::usual_limit));
    const auto attachment = firmware::parse_attachment(domain);
    if (!attachment) {
        return attachment.error().kind == ErrorKind::not_found && verb != "switch"
                   ? Status()
                   : fail(attachment.error());
    }
    if (verb == "prepare") {
        TRY(firmware::check_state_paths(domain));
        return start_server(
            *attachment,
            TRY(attachment->uses_swtpm ? check_installed_swtpm(*attachment) : std::string()));
    }
    return verb == "switch" ? switch_volume(*attachment)
                            : unmount(*attachment).map([](const FileDescriptor&) {});
}

} // namespace

int main(int argc, char** argv) {
    const std::string_view verb = argc == 2 ? argv[1] : "";
    if (verb != "prepare" && verb != "release" && verb != "switch") {
        fmt::print(stderr,
                   "usage: {0} prepare|release|switch <DOMAIN_XML\n"
                   "libvirt and twinsite run this program. See {0}(8).\n",
                   firmware_state::program);
        return EX_USAGE;
    }
    const Status done = perform(verb);
    if (!done) {
        fmt::print(stderr, "{}{}\n", firmware_state::error_prefix, done.error().message);
    }
    return done ? EXIT_SUCCESS : EXIT_FAILURE;
}
