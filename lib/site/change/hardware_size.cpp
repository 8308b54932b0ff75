// The memory and the CPUs of a domain.
#include "lib/site/model/domain_elements.hpp"

#include <twinsite/site/hardware_edit.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

void set_element_mib(Xml& element, std::int64_t mib) {
    element.set("unit", "MiB");
    element.text = std::to_string(mib);
}

/// A domain that is set up for hot-plugging keeps its maxima. In others they follow the size.
DomainSize completed_size(const Xml& domain, DomainSize wanted) {
    const DomainSize old = domain_size(domain);
    wanted.memory_mib = wanted.memory_mib > 0 ? wanted.memory_mib : old.memory_mib;
    wanted.cpus = wanted.cpus > 0 ? wanted.cpus : old.cpus;
    if (wanted.max_memory_mib == 0) {
        const bool keeps = domain.child("maxMemory") != nullptr;
        wanted.max_memory_mib = std::max(wanted.memory_mib, keeps ? old.max_memory_mib : 0);
    }
    if (wanted.max_cpus == 0) {
        const bool keeps = child_or_empty(domain, "vcpu").has("current");
        wanted.max_cpus = std::max(wanted.cpus, keeps ? old.max_cpus : 0);
    }
    return wanted;
}

Status check_new_size(const Xml& domain, const DomainSize& size) {
    if (size.max_memory_mib < size.memory_mib) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("--max-memory must be at least {}M", size.memory_mib));
    }
    if (size.max_cpus < size.cpus) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("--max-cpus must be at least {}", size.cpus));
    }
    const DomainSize old = domain_size(domain);
    const bool memory = size.memory_mib != old.memory_mib;
    const bool cells = child_or_empty(child_or_empty(domain, "cpu"), "numa").children.size() > 1;
    const bool modules = child_or_empty(domain, "devices").child("memory") != nullptr;
    if ((cells && (memory || size.max_cpus != old.max_cpus)) || (modules && memory)) {
        return fail(ErrorKind::invalid_config,
                    "the VM has several NUMA cells or memory devices; edit its domain XML to "
                    "distribute the new size among them");
    }
    const auto limit = bytes_of(child_or_empty(domain, "memtune").child("hard_limit")).value_or(0);
    if (memory && limit > 0 && static_cast<std::int64_t>(to_mib(limit)) <= size.memory_mib) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("the host would kill the VM at its <hard_limit> of {} MiB; raise "
                                "that limit in the domain XML first",
                                to_mib(limit)));
    }
    return {};
}

void set_domain_memory(Xml& domain, const DomainSize& size) {
    set_element_mib(domain.ensure("memory"), size.memory_mib);
    if (size.max_memory_mib > size.memory_mib) {
        Xml& limit = domain.ensure("maxMemory");
        if (!limit.has("slots")) {
            limit.set("slots", "16");
        }
        set_element_mib(limit, size.max_memory_mib);
        domain.ensure("cpu").ensure("numa").ensure("cell"); // libvirt 9 requires one
    } else {
        std::erase_if(domain.children, [](const Xml& part) { return part.name == "maxMemory"; });
    }
}

void set_domain_cpus(Xml& domain, const DomainSize& size) {
    if (size.max_cpus != domain_size(domain).max_cpus &&
        child_or_empty(domain, "cpu").child("topology") != nullptr) {
        // Cores, because desktop editions of Windows use at most two sockets.
        domain.ensure("cpu").ensure("topology").attributes = {
            {"sockets", "1"}, {"cores", std::to_string(size.max_cpus)}, {"threads", "1"}};
    }
    std::erase_if(domain.children, [](const Xml& part) { return part.name == "vcpus"; });
    Xml& vcpu = domain.ensure("vcpu");
    vcpu.text = std::to_string(size.max_cpus);
    if (size.cpus < size.max_cpus || vcpu.has("current")) {
        vcpu.set("current", std::to_string(size.cpus));
    }
}

} // namespace

Status resize(Xml& domain, const DomainSize& wanted) {
    const DomainSize old = domain_size(domain);
    const DomainSize size = completed_size(domain, wanted);
    TRY(check_new_size(domain, size));
    if (size.memory_mib != old.memory_mib || size.max_memory_mib != old.max_memory_mib) {
        set_domain_memory(domain, size);
    }
    if (Xml* balloon = domain.child("currentMemory");
        balloon != nullptr && wanted.memory_mib > 0 &&
        static_cast<std::int64_t>(to_mib(bytes_of(balloon).value_or(0))) != size.memory_mib) {
        set_element_mib(*balloon, size.memory_mib);
    }
    if (size.cpus != old.cpus || size.max_cpus != old.max_cpus) {
        set_domain_cpus(domain, size);
    }
    if (child_or_empty(child_or_empty(domain, "cpu"), "numa").children.size() == 1) {
        Xml& cell = domain.ensure("cpu").ensure("numa").ensure("cell");
        if (size.max_cpus != old.max_cpus || !cell.has("cpus")) {
            cell.set("cpus", fmt::format("0-{}", size.max_cpus - 1));
        }
        if (size.memory_mib != old.memory_mib || !cell.has("memory")) {
            cell.set("memory", std::to_string(size.memory_mib));
            cell.set("unit", "MiB");
        }
    }
    return {};
}

} // namespace twinsite::site
