#include "lib/site/model/domain_elements.hpp"

#include <twinsite/site/hardware.hpp>
#include <twinsite/site/windows.hpp>

#include <algorithm>

namespace twinsite::site {

namespace {

/// "http://microsoft.com/win/11"; "" if the metadata name no system.
std::string_view os_id_of(const Xml& domain) {
    for (const Xml& part : child_or_empty(domain, "metadata").children) {
        for (const Xml& os : part.children) {
            if (part.name.ends_with("libosinfo") && os.has("id")) {
                return os.get("id");
            }
        }
    }
    return {};
}

/// Returns the timer NAME, which gets ATTRIBUTE if it is new.
const Xml& ensure_timer(Xml& clock, const std::string& name,
                        std::pair<std::string, std::string> attribute) {
    const auto found =
        std::ranges::find(clock.children, name, [](const Xml& timer) { return timer.get("name"); });
    return found != clock.children.end()
               ? *found
               : clock.add({"timer", {{"name", name}, std::move(attribute)}, {}});
}

/// Each of them needs only KVM, and no feature of the CPU that a host could lack.
void add_enlightenments(Xml& domain, bool has_hyperv_clock) {
    const bool kvm = domain.get("type") == "kvm";
    Xml& hyperv = domain.ensure("features").ensure("hyperv");
    if (hyperv.has("mode") && hyperv.get("mode") != "custom") {
        return;
    }
    const auto enable = [&](const char* name) {
        if (hyperv.child(name) == nullptr) {
            hyperv.add({name, {{"state", "on"}}, {}});
        }
        return hyperv.child(name)->get("state") == "on";
    };
    enable("relaxed");
    enable("vapic");
    if (enable("spinlocks") && !hyperv.child("spinlocks")->has("retries")) {
        hyperv.child("spinlocks")->set("retries", "8191");
    }
    // QEMU refuses the later ones without the earlier ones.
    if (kvm && enable("vpindex")) {
        enable("runtime");
        enable("tlbflush");
        enable("ipi");
        if (enable("synic") && has_hyperv_clock) {
            enable("stimer");
        }
    }
}

} // namespace

bool is_windows(const Xml& domain) {
    const std::string_view os = os_id_of(domain);
    return domain.get("type") != "xen" &&
           (os.empty() ? child_or_empty(domain, "features").child("hyperv") != nullptr
                       : os.find("microsoft.com/win") != std::string_view::npos);
}

void ensure_genid(Xml& domain, const RandomSource& random) {
    if (is_windows(domain) && domain.ensure("genid").text.empty()) {
        domain.ensure("genid").text = "new";
        renew_genid(domain, random);
    }
}

void apply_windows_settings(Xml& domain, const RandomSource& random) {
    if (!is_windows(domain)) {
        return;
    }
    ensure_genid(domain, random);
    domain.ensure("features").ensure("acpi"); // the generation ID is an ACPI device
    // Desktop editions use at most two sockets. NUMA cells imply a layout of their own.
    const std::string cpus = std::to_string(domain_size(domain).max_cpus);
    if (Xml& cpu = domain.ensure("cpu");
        cpu.child("topology") == nullptr && child_or_empty(cpu, "numa").children.size() <= 1) {
        cpu.add({"topology", {{"sockets", "1"}, {"cores", cpus}, {"threads", "1"}}, {}});
    }
    Xml& clock = domain.ensure("clock");
    if (!clock.has("offset")) {
        clock.set("offset", "localtime");
    }
    ensure_timer(clock, "rtc", {"tickpolicy", "catchup"});
    ensure_timer(clock, "pit", {"tickpolicy", "delay"});
    ensure_timer(clock, "hpet", {"present", "no"});
    add_enlightenments(
        domain, ensure_timer(clock, "hypervclock", {"present", "yes"}).get("present") == "yes");
}

} // namespace twinsite::site
