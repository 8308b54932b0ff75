
#include <twinsite/base/bounded.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/guard/managed_vms.hpp>
#include <twinsite/xml/document.hpp>

#include <algorithm>

namespace twinsite::guard {

namespace {

constexpr const char* saved_cib = "/var/lib/pacemaker/cib/cib.xml";
constexpr Milliseconds query_timeout{10'000};
/// A file server that hangs must not cost one timeout for each VM.
constexpr unsigned most_file_timeouts = 2;

/// Resolves templates, id-ref and inherited meta attributes. Rules are not evaluated.
class ResourceReader {
public:
    using Pairs = decltype(ManagedVm::parameters);

    explicit ResourceReader(const xml::Element& resources) { index(resources); }

    void collect(const xml::Element& parent, const Pairs& inherited,
                 std::vector<ManagedVm>& vms) const {
        for (const xml::Element& resource : parent.children()) {
            if (!resource.is("primitive") && !resource.is("group") && !resource.is("clone")) {
                continue;
            }
            Pairs meta = pairs(resource, "meta_attributes");
            meta.insert(inherited.begin(), inherited.end());
            const xml::Element agent = follow(resource, "template");
            if (agent.attribute("provider") == "twinsite" && agent.attribute("type") == "vm") {
                ManagedVm vm{resource.attribute("id"), pairs(resource, "instance_attributes")};
                vm.guarded = parse_boolean(meta["libvirt_hook"])
                                 .value_or(!trim(vm.parameter("grant_targets")).empty());
                vms.push_back(std::move(vm));
            }
            collect(resource, meta, vms);
        }
    }

private:
    void index(const xml::Element& parent) {
        for (const xml::Element& element : parent.children()) {
            if (const std::string id = element.attribute("id"); !id.empty()) {
                by_id_.emplace(id, element);
            }
            index(element);
        }
    }

    [[nodiscard]] xml::Element follow(const xml::Element& element, const char* reference) const {
        const auto found = by_id_.find(element.attribute(reference));
        return found == by_id_.end() ? element : found->second;
    }

    [[nodiscard]] Pairs pairs(const xml::Element& resource, std::string_view kind) const {
        Pairs found;
        for (const xml::Element& owner : {resource, follow(resource, "template")}) {
            for (const xml::Element& set : owner.children(kind)) {
                for (const xml::Element& pair : follow(set, "id-ref").children("nvpair")) {
                    const xml::Element source = follow(pair, "id-ref");
                    const std::string name = pair.attribute("name");
                    found.emplace(name.empty() ? source.attribute("name") : name,
                                  source.attribute("value"));
                }
            }
        }
        return found;
    }

    std::map<std::string, xml::Element> by_id_;
};

/// A renamed copy of "virsh dumpxml" still has the initiator name that holds the VM's grant, so the
/// target would admit it.
bool writes_disk_of(const hypervisor::Disk& disk, const hypervisor::Definition& stored) {
    return disk.kind == hypervisor::DiskKind::iscsi && !disk.initiator.empty() && !disk.read_only &&
           std::ranges::any_of(stored.disks, [&](const hypervisor::Disk& own) {
               return own.source == disk.source && own.slice_offset == disk.slice_offset &&
                      !own.read_only && !own.shareable;
           });
}

/// As for the agent, a namesake with another UUID and other disks is a different VM.
bool is_instance_of(const hypervisor::Definition& live, const hypervisor::Definition& stored) {
    return hypervisor::same_domain(live.identity, stored.identity) ||
           (live.identity.name == stored.identity.name &&
            hypervisor::share_storage(live, stored)) ||
           std::ranges::any_of(live.disks,
                               [&](const auto& disk) { return writes_disk_of(disk, stored); });
}

} // namespace

std::string ManagedVm::parameter(std::string_view name) const {
    const auto found = parameters.find(name);
    return found == parameters.end() ? "" : found->second;
}

Result<std::vector<ManagedVm>> parse_managed_vms(std::string_view text) {
    const auto document = TRY(xml::parse(text));
    const xml::Element resources = xml::root_of(document);
    if (!resources.is("resources")) {
        return fail(ErrorKind::protocol, "the CIB has no resources section");
    }
    std::vector<ManagedVm> vms;
    ResourceReader(resources).collect(resources, {}, vms);
    return vms;
}

Result<std::string> query_live_or_saved(std::vector<std::string> argv,
                                        process::CommandRunner& runner, const Clock& clock) {
    process::Command command{std::move(argv), {}, {}};
    if (auto live = runner.run_ok(command, Deadline::after(clock, query_timeout))) {
        return live;
    }
    command.environment = {{"CIB_file", saved_cib}};
    return runner.run_ok(command, Deadline::after(clock, query_timeout));
}

const Result<hypervisor::Definition>& ManagedVms::definition_of(const ManagedVm& vm) {
    const auto [entry, added] =
        definitions_.emplace(vm.resource, fail(ErrorKind::timeout, "the file was not read"));
    if (added && timeouts_ < most_file_timeouts) {
        const std::string file = vm.parameter("config");
        entry->second = bounded_by_files<std::string>(file, [file] {
                            return read_file(file);
                        }).and_then(hypervisor::parse_definition);
        timeouts_ += !entry->second && entry->second.error().kind == ErrorKind::timeout ? 1U : 0U;
    }
    return entry->second;
}

Result<std::optional<ManagedVm>> ManagedVms::find(const Domain& domain) {
    if (!vms_) {
        vms_ = query_live_or_saved(cibadmin::query("/cib/configuration/resources"), runner_, clock_)
                   .and_then(parse_managed_vms);
    }
    if (!*vms_) {
        return fail(vms_->error());
    }
    // The mark alone is not proof: an edited copy of "virsh dumpxml" has it too.
    for (const bool marked : {true, false}) {
        for (const ManagedVm& vm : **vms_) {
            if ((scope_ == Scope::guarded && !vm.guarded) ||
                marked != domain.is_marked_for(vm.resource)) {
                continue;
            }
            const auto& stored = definition_of(vm);
            if (stored ? is_instance_of(domain.definition, *stored) : marked) {
                return vm;
            }
        }
    }
    return std::nullopt;
}

} // namespace twinsite::guard
