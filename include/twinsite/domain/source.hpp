// What the <source> of a device refers to (https://libvirt.org/formatdomain.html). Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/domain/element.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::domain {

struct Server {
    std::string name{};
    std::string port{};
    std::string socket{};
};

/// In bytes. Size 0 stands for all of the storage.
struct Slice {
    std::int64_t offset = 0;
    std::int64_t bytes = 0;
};

/// Whatever the element does not state is empty.
struct Source {
    bool present = false;
    std::string type{}; ///< of the device: file, block, network, volume, ...
    std::string file{};
    std::string device{};
    std::string directory{};
    std::string pool{};
    std::string volume{};
    std::string protocol{};
    std::string name{}; ///< with iSCSI, "IQN/NUMBER"
    std::vector<Server> servers{};
    std::string socket{}; ///< of a vhost-user disk
    std::string nvme_namespace{};
    std::string memory_file{};  ///< behind an NVDIMM
    std::string scsi_address{}; ///< "HOST:BUS:TARGET:UNIT"
    std::string mode{};
    std::string startup_policy{};
    std::string initiator{};
    std::string user{};
    std::string secret{}; ///< the UUID or the usage of a libvirt secret
    bool authenticated = false;
    bool encrypted = false;
    bool keeps_owner = false; ///< libvirt does not change the owner of the file
    bool sliced = false;
    std::optional<std::pair<std::string, std::string>> slice_text{}; ///< offset and size

    [[nodiscard]] bool is_iscsi() const { return protocol == "iscsi"; }
    [[nodiscard]] std::string iqn() const { return name.substr(0, name.find('/')); }
    /// It defaults to 0. Error invalid_config.
    [[nodiscard]] Result<std::int64_t> lun() const;
    /// The first, or an empty one.
    [[nodiscard]] Server server() const { return servers.empty() ? Server() : servers.front(); }
    /// Error invalid_config. A caller that continues must assume all of the storage.
    [[nodiscard]] Result<Slice> slice() const;
    /// For a sentence.
    [[nodiscard]] std::string describe() const;
};

/// ELEMENT is a <source> of HOLDER.
template <Element E>
Source read_source(const E& holder, const E& element) {
    Source source{.present = static_cast<bool>(element),
                  .type = holder.attribute("type"),
                  .file = element.attribute("file"),
                  .device = element.attribute("dev"),
                  .directory = element.attribute("dir"),
                  .pool = element.attribute("pool"),
                  .volume = element.attribute("volume"),
                  .protocol = element.attribute("protocol"),
                  .name = element.attribute("name"),
                  .socket = element.attribute("path"),
                  .nvme_namespace = element.attribute("namespace"),
                  .memory_file = element.child("path").text(),
                  .mode = element.attribute("mode"),
                  .startup_policy = element.attribute("startupPolicy"),
                  .initiator = element.child("initiator").child("iqn").attribute("name"),
                  .encrypted = element.child("encryption") || holder.child("encryption"),
                  .sliced = static_cast<bool>(element.child("slices"))};
    for (const E& part : element.children()) {
        if (part.is("host")) {
            source.servers.push_back(
                {part.attribute("name"), part.attribute("port"), part.attribute("socket")});
        }
        source.keeps_owner |= part.is("seclabel") && part.attribute("model") == "dac" &&
                              part.attribute("relabel") == "no";
    }
    for (const E& slice : element.child("slices").children()) {
        if (const std::string type = slice.attribute("type"); type.empty() || type == "storage") {
            source.slice_text = {slice.attribute("offset"), slice.attribute("size")};
        }
    }
    if (const E auth = element.child("auth") ? element.child("auth") : holder.child("auth")) {
        source.authenticated = true;
        source.user = auth.attribute("username");
        source.secret =
            auth.child("secret").attribute("uuid") + auth.child("secret").attribute("usage");
    }
    if (const E adapter = element.child("adapter")) {
        const std::string host = adapter.attribute("name");
        const E address = element.child("address");
        source.scsi_address =
            join(std::vector{host.substr(host.find_last_not_of("0123456789") + 1),
                             address.attribute("bus"), address.attribute("target"),
                             address.attribute("unit")},
                 ":");
    }
    return source;
}

/// For copying it into another domain.
template <Element E>
E source_element(const E& holder) {
    return holder.child("source");
}

/// HOLDER is a device, a <backingStore> or an <nvram>.
template <Element E>
Source source_of(const E& holder) {
    return read_source(holder, source_element(holder));
}
Source source_of(const site::Xml& holder);

/// The layers below DISK, from the top.
template <Element E>
std::vector<Source> backing_chain(const E& disk) {
    std::vector<Source> chain;
    for (E layer = disk.child("backingStore"); layer; layer = layer.child("backingStore")) {
        chain.push_back(source_of(layer));
    }
    return chain;
}

/// The file with the UEFI variables, in either spelling; "" if the <nvram> names none.
template <Element E>
std::string nvram_file(const E& root) {
    const E nvram = root.child("os").child("nvram");
    return nvram.text().empty() ? source_of(nvram).file : nvram.text();
}

/// What a network interface is connected to. A running one on a libvirt network has a bridge too.
struct Uplink {
    std::string network{};
    std::string bridge{};
    std::string device{};

    /// The first of them that is stated.
    [[nodiscard]] std::string name() const {
        return !network.empty() ? network : bridge.empty() ? device : bridge;
    }
};

template <Element E>
Uplink uplink_of(const E& nic) {
    const E element = nic.child("source");
    return {element.attribute("network"), element.attribute("bridge"), element.attribute("dev")};
}
Uplink uplink_of(const site::Xml& nic);

} // namespace twinsite::domain
