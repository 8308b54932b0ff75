#include "twinsited/host_needs.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/guard/managed_vms.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/xml/document.hpp>

#include <algorithm>

namespace twinsite::daemon {

namespace {

using Primitives = std::map<std::string, xml::Element>;

void collect_primitives(const xml::Element& parent, Primitives& all) {
    for (const xml::Element& each : parent.children()) {
        if (each.is("primitive")) {
            all[each.attribute("id")] = each;
        } else {
            collect_primitives(each, all);
        }
    }
}

std::string nvpair_in(const xml::Element& owner, std::string_view sets, std::string_view name) {
    for (const xml::Element& set : owner.children(sets)) {
        for (const xml::Element& pair : set.children("nvpair")) {
            if (pair.attribute("name") == name) {
                return pair.attribute("value");
            }
        }
    }
    return {};
}

struct HostPlace {
    std::string node;
    std::string site{};
};

/// Only the rules for "allowed_hosts" and for a VM that is confined to its home site are evaluated.
bool keeps_off(const xml::Element& location, const HostPlace& host, const xml::Element& vm) {
    const xml::Element rule = location.child("rule");
    if (!rule) {
        return location.attribute("score") == "-INFINITY" &&
               location.attribute("node") == host.node;
    }
    const auto holds = [&](const xml::Element& test) {
        if (test.attribute("operation") != "ne") {
            return false;
        }
        const std::string value = test.attribute("value-source") == "meta"
                                      ? nvpair_in(vm, "meta_attributes", test.attribute("value"))
                                      : test.attribute("value");
        const std::string name = test.attribute("attribute");
        return (name == "#uname" && value != host.node) ||
               (name == site::site_attribute && value != host.site);
    };
    return rule.attribute("score") == "-INFINITY" && std::ranges::all_of(rule.children(), holds);
}

std::set<std::string> resources_kept_off(const xml::Element& configuration, const std::string& node,
                                         Primitives& primitives) {
    HostPlace host{node};
    for (const xml::Element& each : configuration.child("nodes").children("node")) {
        if (each.attribute("uname") == node) {
            host.site = nvpair_in(each, "instance_attributes", site::site_attribute);
        }
    }
    std::set<std::string> kept_off;
    for (const xml::Element& each : configuration.child("constraints").children("rsc_location")) {
        std::vector<std::string> ids{each.attribute("rsc")};
        for (const xml::Element& member : each.child("resource_set").children("resource_ref")) {
            ids.push_back(member.attribute("id"));
        }
        for (const std::string& id : ids) {
            if (!each.attribute("id").starts_with("cli-") &&
                keeps_off(each, host, primitives[id])) {
                kept_off.insert(id);
            }
        }
    }
    return kept_off;
}

void add_migration_needs(const guard::ManagedVm& vm, HostNeeds& needs) {
    const std::string transport = vm.parameter("migration_transport");
    if (vm.parameter("remoteuri").empty()) { // which may name any transport and port
        if (transport.empty() || transport == "tls") {
            needs.transports.insert("tls");
            needs.tls_services.insert("libvirt");
        } else if (transport == "tcp") {
            needs.transports.insert(transport);
        }
    }
    if (parse_boolean(vm.parameter("migration_tls")).value_or(false)) {
        needs.tls_services.insert("qemu");
    }
}

void add_bridge_needs(const guard::ManagedVm& vm, const ReadDefinition& read, HostNeeds& needs) {
    const auto definition = read(vm.parameter("config"));
    if (!definition) {
        return; // that concerns only this VM, and its agent reports it
    }
    for (const hypervisor::Interface& each : definition->interfaces) {
        if (each.kind == "bridge" && !each.source.empty() && !each.virtual_port) {
            needs.bridges.emplace(each.source, vm.resource);
        }
    }
}

/// The LUN's name follows the first underscore of its resources' IDs.
void add_storage_needs(const std::string& id, const xml::Element& primitive, HostNeeds& needs) {
    const std::string lun = id.substr(id.find('_') + 1);
    std::vector<std::string> addresses;
    if (id == site::address_id(lun) || id == site::second_address_id(lun)) {
        addresses = {nvpair_in(primitive, "instance_attributes", "ip")};
    } else if (id == site::initiator_id(lun)) {
        needs.multipath_luns.insert(lun);
        const std::string portals = nvpair_in(primitive, "instance_attributes", "alua_portals");
        for (const std::string& portal : split(portals, " =,[")) {
            addresses.push_back(portal.substr(0, std::min(portal.find(']'), portal.rfind(':'))));
        }
    } else if (primitive.attribute("type") == "nfs-mount") {
        needs.datastores.insert(nvpair_in(primitive, "instance_attributes", "datastore"));
    }
    for (const std::string& text : addresses) {
        if (const auto address = network::parse_ip_address(text)) {
            needs.storage_addresses[lun].push_back(*address);
        }
    }
}

} // namespace

Result<HostNeeds> parse_host_needs(std::string_view configuration, const std::string& node,
                                   const ReadDefinition& read) {
    const auto document = TRY(xml::parse(configuration));
    const xml::Element root = xml::root_of(document);
    if (!root.child("resources")) {
        return fail(ErrorKind::protocol, "the CIB has no resources section");
    }
    Primitives primitives;
    collect_primitives(root.child("resources"), primitives);
    const auto kept_off = resources_kept_off(root, node, primitives);
    HostNeeds needs;
    for (const guard::ManagedVm& vm :
         TRY(guard::parse_managed_vms(root.child("resources").dump()))) {
        const auto meta = [&](std::string_view name) {
            return nvpair_in(primitives[vm.resource], "meta_attributes", name);
        };
        if (kept_off.contains(vm.resource) || to_lower(meta("target-role")) == "stopped") {
            continue;
        }
        const std::string uri = vm.parameter("hypervisor");
        needs.libvirt_uris.insert(uri.empty() ? "qemu:///system" : uri);
        if (parse_boolean(meta("allow-migrate")).value_or(false)) {
            add_migration_needs(vm, needs);
        }
        add_bridge_needs(vm, read, needs);
    }
    for (const auto& [id, primitive] : primitives) {
        if (primitive.attribute("provider") == "twinsite") {
            add_storage_needs(id, primitive, needs);
        }
    }
    return needs;
}

} // namespace twinsite::daemon
