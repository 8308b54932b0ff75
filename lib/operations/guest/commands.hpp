// The virsh commands that operations run on a guest's host. Pure.
#pragma once

#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace twinsite::operations {

class DomainCommands {
public:
    using Words = std::vector<std::string>;

    explicit DomainCommands(std::string name)
        : name_(std::move(name)) {}
    /// DOMAIN has a <name>.
    explicit DomainCommands(const site::Xml& domain)
        : name_(domain.child("name")->text) {}

    /// The names of the active domains, or only of those in STATE "running" or "paused".
    static Words list(const std::string& state = {});
    /// A table of all domains.
    static Words overview();
    /// Of all active domains.
    static Words all_counters();
    static Words volume_path(const std::string& pool, const std::string& volume);
    /// Succeeds if libvirt can start the domain XML on its input. Starts nothing.
    static Words validate(bool xen);
    /// Starts the domain XML on its input, without defining it.
    static Words create();

    /// Without a URI, of the default hypervisor.
    [[nodiscard]] Words dump_xml(const std::string& uri = {}) const;
    [[nodiscard]] Words state_with_reason() const;
    [[nodiscard]] Words counters() const;
    [[nodiscard]] Words interfaces() const;
    [[nodiscard]] Words agent_addresses() const;
    /// Fails unless the guest agent answers and the file systems are thawed.
    [[nodiscard]] Words file_systems() const;

    [[nodiscard]] Words suspend() const;
    [[nodiscard]] Words resume() const;
    [[nodiscard]] Words freeze() const;
    [[nodiscard]] Words thaw() const;
    [[nodiscard]] Words shut_down(const std::string& mode) const;
    [[nodiscard]] Words destroy() const;

    // DISK is a device such as "vda", or a path.
    [[nodiscard]] Words disk_sizes(const std::string& disk) const;
    [[nodiscard]] Words resize_disk(const std::string& disk, std::int64_t bytes) const;
    /// To the existing storage of the <disk> on its input.
    [[nodiscard]] Words start_copy(const std::string& disk, bool synchronous) const;
    [[nodiscard]] Words copy_progress(const std::string& disk) const;
    /// MIB per second; 0: unlimited.
    [[nodiscard]] Words limit_copy(const std::string& disk, std::int64_t mib) const;
    [[nodiscard]] Words pivot(const std::string& disk) const;
    [[nodiscard]] Words abort_copy(const std::string& disk) const;

    // These change only the running guest. The first three read the device from their input.
    [[nodiscard]] Words attach_device() const;
    [[nodiscard]] Words detach_device() const;
    /// Even if the guest has locked the tray.
    [[nodiscard]] Words update_device() const;
    [[nodiscard]] Words set_cpus(std::int64_t count) const;
    [[nodiscard]] Words set_balloon(std::int64_t mib) const;
    /// UNIT is "bytes" or "iops". 0 removes the limit.
    [[nodiscard]] Words limit_disk(const std::string& disk, std::string_view unit,
                                   std::int64_t per_second) const;
    [[nodiscard]] Words limit_nic(const std::string& mac, std::int64_t kib_per_second) const;
    [[nodiscard]] Words set_metadata(const std::string& uri, const std::string& prefix,
                                     const site::Xml& element) const;
    [[nodiscard]] Words ask_qemu(const std::string& json) const;

    [[nodiscard]] Words with_verb(const char* verb, Words more = {}) const;

private:
    std::string name_;
};

} // namespace twinsite::operations
