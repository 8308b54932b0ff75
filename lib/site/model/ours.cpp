#include "lib/site/model/ours.hpp"

#include "lib/site/model/pacemaker_syntax.hpp"
#include "lib/site/storage/driver.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/topology_fields.hpp>

#include <set>

namespace twinsite::site {

namespace {

/// What every match of PATTERN begins with, as far as that is plain to see.
std::string_view certain_beginning(std::string_view pattern) {
    if (!pattern.starts_with('^') || pattern.find('|') != std::string_view::npos) {
        return {};
    }
    pattern.remove_prefix(1);
    const std::size_t special = pattern.find_first_of("^$*+?()[]{}\\.");
    if (special == std::string_view::npos) {
        return pattern;
    }
    // A quantifier makes the character in front of it optional.
    const bool quantifier =
        std::string_view("*?{").find(pattern[special]) != std::string_view::npos;
    return pattern.substr(0, quantifier && special > 0 ? special - 1 : special);
}

using NameSet = std::set<std::string, std::less<>>;

/// The FILE of <twinsite/site/topology_fields.hpp> that notes what the fields become.
class StatedNames {
public:
    /// To begin with, what every topology states, whatever its fields say.
    NameSet names{
        "drbd_resource",       "pcmk_host_list",  "pcmk_host_check", "pcmk_host_argument",
        "allow-migrate",       "promotable",      "notify",          "resource-stickiness",
        "migration-threshold", "failure-timeout", "interleave",      "service_port",
        "service_addresses"};

    void value(std::string_view /*key*/, const auto& /*member*/, const Field& field) {
        for (std::string& name : split(field.cib, " ")) {
            names.insert(std::move(name));
        }
    }
    void object(std::string_view /*key*/, auto&& part, const Field& /*field*/) {
        describe(*this, part);
    }
    template <typename Item>
    void named(std::string_view /*key*/, std::vector<Item>& /*items*/, const Field& /*field*/) {
        Item item;
        describe(*this, item);
    }
    template <typename Item>
    void list(std::string_view key, std::vector<Item>& items, const Field& field) {
        named(key, items, field);
    }
    void list(std::string_view /*key*/, PowerOf /*of*/, const Field& /*field*/) {
        Bmc bmc;
        Outlet outlet;
        describe(*this, bmc);
        describe(*this, outlet);
    }
};

NameSet stated_names() {
    Topology topology;
    StatedNames file;
    describe(file, topology);
    return std::move(file.names);
}

} // namespace

std::vector<std::string> service_resources(const Lun& lun) {
    return driver_of(lun).service_ids(lun);
}

std::vector<std::string> cloned_resources(const Lun& lun) {
    return driver_of(lun).clone_ids(lun);
}

OurResources::OurResources(const Topology& topology) {
    for (const Vm& vm : topology.vms) {
        by_id_[vm_id(vm.name)] = {.vm = &vm};
    }
    for (const Lun& lun : topology.luns) {
        for (const std::string& id :
             {lun_group_id(lun.name), address_id(lun.name), target_id(lun.name)}) {
            by_id_[id] = {.lun = &lun};
        }
        for (const std::string& id : cloned_resources(lun)) {
            by_id_[id] = by_id_[id + "-clone"] = {.lun = &lun};
        }
        if (!lun.second_address.ip.empty()) {
            by_id_[second_address_id(lun.name)] = {.lun = &lun};
        }
        for (const std::string& id : {mirror_id(lun.name), mirror_clone_id(lun.name)}) {
            by_id_[id] = {.lun = &lun, .mirror = true};
        }
    }
}

const OurResource* OurResources::find(std::string_view id) const {
    const auto found = by_id_.find(id);
    return found == by_id_.end() ? nullptr : &found->second;
}

std::vector<std::string> OurResources::matching(std::string_view pattern, bool& understood) const {
    const auto exact = beginning_of_pattern(pattern);
    understood = exact.has_value();
    const std::string_view beginning = exact.value_or(certain_beginning(pattern));
    std::vector<std::string> ids;
    for (auto each = by_id_.lower_bound(beginning);
         each != by_id_.end() && each->first.starts_with(beginning); ++each) {
        ids.push_back(each->first);
    }
    return ids;
}

bool may_be_stated(std::string_view name) {
    static const NameSet names = stated_names();
    return names.contains(name);
}

} // namespace twinsite::site
