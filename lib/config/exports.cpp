// Rules for how a LUN is served: fixed portals, clients, persistent reservations and datastores.
#include "lib/config/rules.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>

namespace twinsite::config {

namespace {

class ExportRules {
public:
    ExportRules(const site::Lun& lun, Findings& findings)
        : lun_(lun)
        , findings_(findings) {}

    void check_datastore() const {
        refuse_if(lun_.has_target(), "/target", "a datastore has no iSCSI target",
                  R"(Remove "target" or "datastore".)");
        refuse_if(lun_.address.ip.empty() || lun_.address.prefix == 0, "/address",
                  "a datastore needs an address with a prefix length",
                  R"(Set "ip" and "prefix" under "address".)");
        refuse_if(!lun_.second_address.ip.empty(), "/second_address",
                  "a datastore has only one address", "Remove it.");
        refuse_if(lun_.has_named_volumes(), "/volumes", "a datastore has a single, unnamed volume",
                  R"(Define its disk under "mirror".)");
    }

    void check_portals() const {
        refuse_if(!lun_.address.ip.empty(), "/address",
                  "a LUN with fixed portals has no floating address",
                  R"(Remove "address", or the target's "portals".)");
        refuse_if(lun_.target.implementation == "tgt", "/target/portals",
                  "tgt does not support ALUA",
                  R"(Use "implementation": "lio", or a floating "address".)");
        refuse_if(lun_.replicas().size() > 2, "/target/portals",
                  "fixed portals are not supported with three replicas",
                  R"(Use two replicas, or a floating "address".)");
    }

    void check_reservations() const {
        const std::string key = "/target/reservation_volumes";
        need_enforced_grants(key);
        check_volume_list(key, lun_.target.reservation_volumes);
        refuse_if(lun_.multipath(), key,
                  "a LUN with fixed portals does not support persistent reservations",
                  R"(Put shared disks on a LUN with a floating "address".)");
        for (const site::Volume& volume : lun_.volumes) {
            refuse_if(lun_.is_grant_volume(volume) && volume.size_mib > 0 && volume.size_mib < 12,
                      key, "the grant volume needs at least 12 MiB to store reservations",
                      "Use a grant volume of 16 MiB.");
        }
    }

    void check_clients(const std::vector<site::Vm>& vms) const {
        need_enforced_grants("/target/clients");
        std::set<std::string> names;
        for (const std::string& initiator : lun_.target.initiators) {
            names.insert(to_lower(initiator));
        }
        for (std::size_t i = 0; i < lun_.target.clients.size(); ++i) {
            const site::Client& client = lun_.target.clients[i];
            const std::string key = below("/target/clients", i);
            refuse_if(!names.insert(to_lower(client.initiator)).second, key + "/initiator",
                      fmt::format("{} is listed twice", printable(client.initiator)),
                      R"(List each initiator once, under either "clients" or "initiators".)");
            refuse_if((client.chap_user + client.chap_secret_file).find(',') != std::string::npos,
                      key, "a client's CHAP user name and secret file must not contain commas",
                      "Choose another name.");
            refuse_if(client.volumes.empty(), key + "/volumes",
                      "a client needs at least one volume",
                      "List its volumes, or remove the client.");
            check_volume_list(key + "/volumes", client.volumes);
        }
        for (const site::Volume& volume : lun_.volumes) {
            if (const site::Client* client = lun_.client_of(volume)) {
                check_not_a_vm_disk(volume, *client, vms);
            }
        }
    }

private:
    void refuse_if(bool wrong, const std::string& key, std::string problem,
                   std::string remedy) const {
        if (wrong) {
            findings_.add("schema-invalid", below("/luns", lun_.name) + key, std::move(problem),
                          std::move(remedy));
        }
    }

    void need_enforced_grants(const std::string& key) const {
        refuse_if(!lun_.has_grants() || !lun_.target.grant_enforce, key,
                  "this setting needs enforced volume grants",
                  R"(Set "grant_volume" and omit "grant_enforce"; see docs/admin/grants.md.)");
    }

    void check_not_a_vm_disk(const site::Volume& volume, const site::Client& client,
                             const std::vector<site::Vm>& vms) const {
        const auto user =
            std::ranges::find_if(vms, [&](const site::Vm& vm) { return vm.uses(lun_, volume); });
        if (user != vms.end()) {
            findings_.add("schema-invalid", below(below("/vms", user->name), "luns"),
                          fmt::format("{}/{} is exported to {}, so it cannot also be a disk of {}",
                                      lun_.name, volume.name, printable(client.initiator),
                                      user->name),
                          "List only the VM's own volumes, as LUN/VOLUME, or remove the export.");
        }
    }

    void check_volume_list(const std::string& key, const std::vector<std::string>& names) const {
        std::vector<std::string> known;
        std::ranges::transform(lun_.volumes, std::back_inserter(known), &site::Volume::name);
        std::erase(known, "");
        std::set<std::string_view> seen;
        for (std::size_t i = 0; i < names.size() && !findings_.full(); ++i) {
            const std::string& name = names[i];
            if (std::ranges::count(known, name) == 0) {
                findings_.add("unknown-reference", below("/luns", lun_.name) + below(key, i),
                              no_such("volume", name, known),
                              "Specify a volume of this LUN, without the LUN's name.");
                continue;
            }
            refuse_if(name == lun_.target.grant_volume, below(key, i),
                      name + " stores the grant record", "Remove this entry.");
            refuse_if(!seen.insert(name).second, below(key, i), name + " is listed twice",
                      "Remove this entry.");
        }
    }

    const site::Lun& lun_;
    Findings& findings_;
};

} // namespace

void check_exports(const site::Topology& topology, Findings& findings) {
    for (const site::Lun& lun : topology.luns) {
        const ExportRules rules(lun, findings);
        if (lun.datastore) {
            rules.check_datastore();
        }
        if (lun.multipath()) {
            rules.check_portals();
        }
        if (!lun.target.reservation_volumes.empty()) {
            rules.check_reservations();
        }
        if (!lun.target.clients.empty()) {
            rules.check_clients(topology.vms);
        }
    }
}

} // namespace twinsite::config
