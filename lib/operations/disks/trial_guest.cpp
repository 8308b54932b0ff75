#include "lib/operations/disks/trial_guest.hpp"

#include "lib/operations/guest/commands.hpp"
#include "lib/operations/provision/vm_design.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/firmware/record.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/firmware_state.hpp>
#include <twinsite/site/hardware.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

/// AppArmor and SELinux let QEMU use files there.
constexpr const char* trial_parent_directory = "/var/lib/libvirt/images";
constexpr std::chrono::minutes longest_trial_silence{10};
constexpr std::chrono::minutes trial_start_timeout{5};
/// That the host keeps for itself.
constexpr std::int64_t trial_reserve_mib = 256;

Status check_free_memory(Environment& env, std::int64_t mib) {
    const auto words = split(TRY(read_file(env.path("/proc/meminfo"))));
    const auto key = std::ranges::find(words, "MemAvailable:");
    const std::int64_t available =
        TRY(parse_integer(words.end() - key < 2 ? "" : key[1], 0, INT64_MAX)) / 1024;
    return available >= mib + trial_reserve_mib
               ? Status()
               : fail(ErrorKind::conflict,
                      fmt::format("{} has {} MiB of memory available, and the test guest needs {}; "
                                  "use another host, or limit its memory",
                                  env.node, available, mib + trial_reserve_mib));
}

} // namespace

Status RunningTrial::create_directory() {
    const std::string& directory = guest_.directory;
    TRY(session_.defer({"rm", "-rf", "--one-file-system", "--", directory}, longest_trial_silence));
    TRY(session_.execute({"mkdir", "--mode=700", "--", directory, guest_.mount_point()}));
    return session_.execute({"chown", "--", qemu_owner(env_), directory});
}

Status RunningTrial::write(const std::string& path, const std::string& contents) {
    return contents.empty()
               ? Status()
               : session_.execute({"install", "-D", "--mode=600", "/dev/stdin", path}, contents);
}

Status RunningTrial::write_saved_files(RestoreWork& work, const site::Xml& domain) {
    if (guest_.has_seed_image) {
        const std::string name = std::filesystem::path(site::seed_image_path(guest_.vm)).filename();
        const std::string seed = TRY(saved_file(work.store, work.manifest, name));
        TRY(write(guest_.seed_image(), seed));
    }
    const auto image = std::ranges::find(work.images, firmware_state::device, &backup::Image::name);
    if (image == work.images.end()) {
        return {};
    }
    const std::string digest = TRY(image->digest(0));
    firmware::MemoryVolume volume;
    volume.image = TRY(image->checked(0, digest));
    const std::string variables = TRY(firmware::load(volume, firmware::Part::variables));
    TRY(write(guest_.uefi_variables(), variables));
    const std::string directory = site::firmware_directory(domain);
    TRY(session_.defer({"rm", "-rf", "--one-file-system", "--", directory}, longest_trial_silence));
    return write(directory + firmware_state::tpm_file,
                 TRY(firmware::load(volume, firmware::Part::tpm)));
}

Status RunningTrial::boot(const site::Xml& domain) {
    TRY(session_.defer({"rm", "-f", "--", fmt::format("/var/log/libvirt/qemu/{}.log", guest_.name),
                        fmt::format("/var/log/swtpm/libvirt/qemu/{}-swtpm.log", guest_.name)},
                       longest_trial_silence));
    TRY(session_.defer(DomainCommands(guest_.name).destroy(), longest_trial_silence));
    TRY(session_.execute(DomainCommands::create(), site::to_text(domain), trial_start_timeout));
    // If the host runs out of memory, the kernel is to kill this guest and no other.
    const auto pid = session_.run({"cat", fmt::format("/run/libvirt/qemu/{}.pid", guest_.name)});
    return pid ? session_.execute({"choom", "--adjust=1000", "--pid", std::string(trim(*pid))})
               : fail(pid.error());
}

Status RunningTrial::start(RestoreWork& work, const std::string& vm,
                           const RestoreRequest& request) {
    const site::Xml saved =
        TRY(saved_file(work.store, work.manifest, vm + ".xml").and_then(cluster::parse_xml));
    const std::string name = fmt::format("test-{}-{:08x}", vm, system_random());
    guest_ = {name, vm, fmt::format("{}/twinsite-{}", trial_parent_directory, name), {}};
    guest_.memory_mib = site::domain_size(saved).memory_mib;
    if (request.trial.memory_mib > 0) {
        guest_.memory_mib = std::min(guest_.memory_mib, request.trial.memory_mib);
    }
    guest_.has_seed_image =
        work.manifest.files.contains(std::filesystem::path(site::seed_image_path(vm)).filename());
    for (const backup::Image& image : work.images) {
        guest_.disks.insert(image.name.find('/') == std::string::npos ? image.name : "");
    }
    site::TrialDomain trial = site::trial_domain(saved, guest_);
    if (saved.get("type") == "xen" || !request.mount) {
        return fail(ErrorKind::conflict, "test restores require KVM and the twinsite command");
    }
    if (!trial.has_guest_agent && request.trial.check.empty()) {
        return fail(ErrorKind::conflict,
                    "the VM has no channel for a guest agent; add one, or name a check");
    }
    site::complete_identity(trial.domain, system_random);
    TRY(check_free_memory(env_, guest_.memory_mib));
    TRY(create_directory());
    TRY(write_saved_files(work, trial.domain));
    TRY(session_.defer({"umount", "--lazy", "--no-canonicalize", guest_.mount_point()},
                       longest_trial_silence));
    mount_ = TRY(request.mount(guest_.mount_point(), work.images));
    for (const auto& [device, format] : trial.overlays) {
        TRY(session_.execute({"qemu-img", "create", "-q", "-f", "qcow2", "-F", format, "-b",
                              guest_.base_of(device), guest_.overlay_of(device)}));
    }
    env_.reporter.activity(env_.node, fmt::format("boot {} without networks", name));
    return boot(trial.domain);
}

Result<Json> RunningTrial::ask_agent(const Json& command) {
    const auto reply =
        session_.run(DomainCommands(guest_.name)
                         .with_verb("qemu-agent-command", {"--timeout=20", command.dump()}));
    if (!reply) {
        return fail(ErrorKind::timeout, command["execute"] == "guest-ping"
                                            ? "the guest agent does not respond"
                                            : reply.error().message);
    }
    Json parsed = try_parse_json<Json>(*reply);
    return parsed.is_object() && parsed["return"].is_object() ? parsed["return"] : Json::object();
}

/// Does not wait: the next call asks for the result again.
Status RunningTrial::run_in_guest(const std::vector<std::string>& argv) {
    if (check_pid_ < 0) {
        const Json arguments{{"path", argv.front()},
                             {"arg", std::vector(argv.begin() + 1, argv.end())}};
        Json begun = TRY(ask_agent({{"execute", "guest-exec"}, {"arguments", arguments}}));
        check_pid_ = begun["pid"].is_number_integer() ? begun["pid"].get<std::int64_t>() : -1;
    }
    const std::int64_t pid = std::exchange(check_pid_, -1);
    Json status = TRY(ask_agent({{"execute", "guest-exec-status"}, {"arguments", {{"pid", pid}}}}));
    if (status["exited"] != true) {
        check_pid_ = pid;
    }
    return status["exitcode"] == 0
               ? Status()
               : fail(ErrorKind::timeout, fmt::format("{} has not succeeded in the guest",
                                                      printable(argv.front(), 200)));
}

Status RunningTrial::check(const std::string& program,
                           const std::vector<std::string>& guest_check) {
    const std::string running = TRY(session_.run(DomainCommands::list("running")));
    if (std::ranges::count(lines(running), guest_.name) == 0) {
        return fail(ErrorKind::protocol, "the test guest has stopped or paused");
    }
    if (!program.empty()) {
        return session_.execute({program, guest_.name, guest_.vm}).map_error([](Error error) {
            error.kind = ErrorKind::timeout;
            return error;
        });
    }
    TRY(ask_agent({{"execute", "guest-ping"}}).map([](const Json&) {}));
    return guest_check.empty() ? Status() : run_in_guest(guest_check);
}

/// Undoing fails for what was never done or has ended by itself, so only the outcome counts.
Status RunningTrial::end() {
    static_cast<void>(session_.undo());
    mount_.reset();
    const std::string name = std::exchange(guest_.name, "");
    if (name.empty()) {
        return {};
    }
    const std::string active = TRY(session_.run(DomainCommands::list()));
    return std::ranges::count(lines(active), name) == 0
               ? session_.execute({"rm", "-rf", "--one-file-system", "--", guest_.directory})
               : fail(ErrorKind::internal,
                      fmt::format("the test guest is still running; run \"virsh destroy {}\"",
                                  name));
}

} // namespace twinsite::operations
