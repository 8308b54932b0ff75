#include "lib/operations/guest/commands.hpp"

#include <twinsite/operations/disks/guests.hpp>

#include <fmt/format.h>

namespace twinsite::operations {

Session::Words virsh(const char* verb, const site::Xml& domain, Session::Words more) {
    return DomainCommands(domain).with_verb(verb, std::move(more));
}

Session::Words DomainCommands::with_verb(const char* verb, Words more) const {
    more.insert(more.begin(), {"virsh", verb, "--domain", name_});
    return more;
}

Session::Words DomainCommands::list(const std::string& state) {
    Words argv{"virsh", "list", "--name"};
    if (!state.empty()) {
        argv.push_back("--state-" + state);
    }
    return argv;
}

Session::Words DomainCommands::start_copy(const std::string& disk, bool synchronous) const {
    Words argv =
        with_verb("blockcopy", {disk, "--xml", "/dev/fd/0", "--reuse-external", "--transient-job"});
    if (synchronous) {
        argv.emplace_back("--synchronous-writes");
    }
    return argv;
}

Session::Words DomainCommands::create() {
    return {"virsh", "create", "/dev/stdin"};
}

Session::Words DomainCommands::overview() {
    return {"virsh", "--readonly", "list", "--all"};
}

Session::Words DomainCommands::all_counters() {
    return {"virsh",       "domstats",  "--raw",   "--nowait",   "--list-active",
            "--cpu-total", "--balloon", "--block", "--interface"};
}

Session::Words DomainCommands::volume_path(const std::string& pool, const std::string& volume) {
    return {"virsh", "vol-path", "--pool", pool, "--vol", volume};
}

Session::Words DomainCommands::validate(bool xen) {
    return {"virsh", "domxml-to-native", xen ? "xen-xl" : "qemu-argv", "--xml", "/dev/stdin"};
}

Session::Words DomainCommands::dump_xml(const std::string& uri) const {
    return uri.empty() ? with_verb("dumpxml")
                       : Words{"virsh", "--connect", uri, "dumpxml", "--domain", name_};
}

Session::Words DomainCommands::state_with_reason() const {
    return {"env", "LC_ALL=C", "virsh", "domstate", "--reason", "--domain", name_};
}

Session::Words DomainCommands::counters() const {
    return {"virsh",     "domstats", "--raw",       "--nowait", "--cpu-total",
            "--balloon", "--block",  "--interface", "--",       name_};
}

Session::Words DomainCommands::interfaces() const {
    return with_verb("domiflist");
}

Session::Words DomainCommands::agent_addresses() const {
    return {"virsh", "domifaddr", "--source", "agent", "--domain", name_};
}

Session::Words DomainCommands::file_systems() const {
    return with_verb("domfsinfo");
}

Session::Words DomainCommands::suspend() const {
    return with_verb("suspend");
}

Session::Words DomainCommands::resume() const {
    return with_verb("resume");
}

Session::Words DomainCommands::freeze() const {
    return with_verb("domfsfreeze");
}

Session::Words DomainCommands::thaw() const {
    return with_verb("domfsthaw");
}

Session::Words DomainCommands::shut_down(const std::string& mode) const {
    return {"virsh", "shutdown", "--mode", mode, "--domain", name_};
}

Session::Words DomainCommands::destroy() const {
    return with_verb("destroy");
}

Session::Words DomainCommands::disk_sizes(const std::string& disk) const {
    return with_verb("domblkinfo", {disk});
}

Session::Words DomainCommands::resize_disk(const std::string& disk, std::int64_t bytes) const {
    return with_verb("blockresize", {disk, fmt::format("{}B", bytes)});
}

Session::Words DomainCommands::copy_progress(const std::string& disk) const {
    return with_verb("blockjob", {disk, "--raw"});
}

Session::Words DomainCommands::limit_copy(const std::string& disk, std::int64_t mib) const {
    return with_verb("blockjob", {disk, "--bandwidth", std::to_string(mib)});
}

Session::Words DomainCommands::pivot(const std::string& disk) const {
    return with_verb("blockjob", {disk, "--pivot"});
}

Session::Words DomainCommands::abort_copy(const std::string& disk) const {
    return with_verb("blockjob", {disk, "--abort"});
}

Session::Words DomainCommands::attach_device() const {
    return with_verb("attach-device", {"--file", "/dev/stdin", "--live"});
}

Session::Words DomainCommands::detach_device() const {
    return with_verb("detach-device", {"--file", "/dev/stdin", "--live"});
}

Session::Words DomainCommands::update_device() const {
    return with_verb("update-device", {"--file", "/dev/stdin", "--live", "--force"});
}

Session::Words DomainCommands::set_cpus(std::int64_t count) const {
    return with_verb("setvcpus", {"--count", std::to_string(count), "--live"});
}

Session::Words DomainCommands::set_balloon(std::int64_t mib) const {
    return with_verb("setmem", {"--size", fmt::format("{}MiB", mib), "--live"});
}

Session::Words DomainCommands::limit_disk(const std::string& disk, std::string_view unit,
                                          std::int64_t per_second) const {
    return with_verb("blkdeviotune", {disk, fmt::format("--total-{}-sec={}", unit, per_second),
                                      fmt::format("--total-{}-sec-max=0", unit), "--live"});
}

Session::Words DomainCommands::limit_nic(const std::string& mac,
                                         std::int64_t kib_per_second) const {
    return with_verb("domiftune", {mac, fmt::format("--inbound={}", kib_per_second),
                                   fmt::format("--outbound={}", kib_per_second), "--live"});
}

Session::Words DomainCommands::set_metadata(const std::string& uri, const std::string& prefix,
                                            const site::Xml& element) const {
    return with_verb("metadata", {uri, "--live", "--key", prefix, "--set", site::to_text(element)});
}

Session::Words DomainCommands::ask_qemu(const std::string& json) const {
    return with_verb("qemu-monitor-command", {json});
}

} // namespace twinsite::operations
