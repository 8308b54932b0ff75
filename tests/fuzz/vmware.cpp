// OVF descriptors, manifests, VMX files and RVTools exports.
#include "tests/fuzz/input.hpp"

#include <twinsite/cluster/configuration.hpp>
#include <twinsite/vmware/machine.hpp>
#include <twinsite/vmware/rvtools.hpp>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace twinsite;
    const std::string text = fuzz::Input(data, size).text();
    for (const auto& machine :
         {vmware::parse_vmx(text), cluster::parse_xml(text).and_then(vmware::parse_ovf)}) {
        fuzz::require(!machine || (machine->memory_mib > 0 && machine->cpus > 0));
    }
    fuzz::survive(vmware::parse_manifest(text), vmware::parse_vinfo(text));
    return 0;
}
