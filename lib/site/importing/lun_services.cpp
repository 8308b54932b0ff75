// The target and the address of a LUN.
#include "lib/site/importing/lun_parts.hpp"

#include <twinsite/base/canonical.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <bit>

namespace twinsite::site::importing {

namespace {

bool is_twinsite(const Item& item) {
    return item.kind.starts_with("ocf:twinsite:");
}

class TargetReader {
public:
    TargetReader(Working& work, Item& target, const std::vector<Item*>& units, Lun& lun)
        : work_(work)
        , item_(target)
        , units_(units)
        , lun_(lun) {}

    void run() {
        lun_.target.iqn = item_.take("iqn");
        implementation();
        force_unit_access();
        initiators();
        credentials();
        unit();
        grants();
        ports();
        fixed_portals();
    }

private:
    Working& work_;
    Item& item_;
    const std::vector<Item*>& units_;
    Lun& lun_;

    void implementation() {
        std::string word = item_.take("implementation");
        for (Item* unit : units_) {
            const std::string mine = unit->take("implementation");
            word = word.empty() ? mine : word;
        }
        lun_.target.implementation = word == "tgt" ? "tgt" : "lio";
        if (word.empty() && !is_twinsite(item_)) {
            work_.not_known(fmt::format("/luns/{}/target/implementation", lun_.name),
                            "its agent detected the implementation automatically; assuming lio",
                            "Check on the active node: \"targetcli ls\" lists LIO targets, and "
                            "\"tgtadm --mode target --op show\" lists tgt targets.");
        } else if (!word.empty() && word != "tgt" && !word.starts_with("lio")) {
            // iet and scst have no equal here.
            work_.means_less(item_.id,
                             fmt::format("its implementation \"{}\" becomes lio", printable(word)),
                             "Initiators will reconnect once when the target is replaced.");
        }
    }

    void force_unit_access() {
        if (!is_twinsite(item_) && lun_.target.implementation == "lio") {
            work_.means_less(item_.id,
                             "connected initiators may send FUA writes, which twinsite's target "
                             "rejects by default",
                             "To avoid I/O errors, set lun_attributes=emulate_fua_write=1 on "
                             "twinsite's target before it starts, or stop the initiators first.");
        }
    }

    /// LIO's access list stands in the unit, tgt's in the target.
    void initiators() {
        std::vector<std::string>& all = lun_.target.initiators;
        all = split(item_.take("allowed_initiators"), ", \t\r\n");
        for (Item* unit : units_) {
            for (std::string& one : split(unit->take("allowed_initiators"), ", \t\r\n")) {
                if (std::find(all.begin(), all.end(), one) == all.end()) {
                    all.push_back(std::move(one));
                }
            }
        }
        if (std::erase_if(all, [](const std::string& one) { return one == "ALL"; }) > 0) {
            all.clear();
        }
        // They stay in the list: without one everybody may log in, so "check" must refuse it.
        if (std::any_of(all.begin(), all.end(), is_address_of_initiator)) {
            work_.not_known(
                fmt::format("/luns/{}/target/initiators", lun_.name),
                "its target restricts access by IP address, but a topology uses initiator names",
                "List the initiator names instead; see /etc/iscsi/initiatorname.iscsi on each "
                "initiator.");
        }
    }

    static bool is_address_of_initiator(const std::string& word) {
        return !word.starts_with("iqn.") && !word.starts_with("eui.") && !word.starts_with("naa.");
    }

    void credentials() {
        const std::string user = item_.take("incoming_username");
        if (user.empty()) {
            return;
        }
        lun_.target.chap_user = user;
        lun_.target.chap_secret_file = item_.take("incoming_password_file");
        static_cast<void>(item_.take("incoming_password"));
        if (lun_.target.chap_secret_file.empty()) {
            lun_.target.chap_secret_file = fmt::format("/etc/twinsite/{}.chap", lun_.name);
            work_.means_less(item_.id, "its CHAP password is stored in the CIB and was not copied",
                             "Write it into the LUN's \"chap_secret_file\" on the storage nodes, "
                             "readable by root only.");
        }
    }

    void unit() {
        auto exports = exported(item_);
        static_cast<void>(item_.take("luns"));
        for (Item* unit : units_) {
            const auto more = exported(*unit);
            exports.insert(exports.end(), more.begin(), more.end());
            for (const char* name : {"target_iqn", "lun", "path"}) {
                static_cast<void>(unit->take(name));
            }
        }
        std::sort(exports.begin(), exports.end(), [](const auto& a, const auto& b) {
            return std::pair(a.number, a.path) < std::pair(b.number, b.path);
        });
        if (exports.empty()) {
            return work_.not_known(fmt::format("/luns/{}/target/lun", lun_.name),
                                   "its target exports no logical unit",
                                   "Specify the LUN number that initiators should see.");
        }
        for (const Item* unit : units_) {
            if (!is_unit_number(unit->parameter("lun"))) {
                work_.not_known(fmt::format("/luns/{}/target/lun", lun_.name),
                                fmt::format("{} has an invalid LUN number (\"{}\")", unit->id,
                                            printable(unit->parameter("lun"))),
                                "Specify the LUN number that initiators currently see, or they "
                                "will lose the disk.");
            }
        }
        serials();
        if (lun_.has_named_volumes()) {
            return not_exported(exports);
        }
        Volume& only = lun_.volumes.front();
        only.number = exports.front().number;
        if (only.device.empty() && names_resource(exports.front().path).empty()) {
            only.device = exports.front().path;
        }
        for (std::size_t i = 1; i < exports.size(); ++i) {
            work_.not_placed(item_.id,
                             fmt::format("no DRBD configuration file shows that its logical unit "
                                         "{} ({}) is another volume of the mirror",
                                         exports[i].number, printable(exports[i].path)),
                             "Pass the resource file with --drbd and import again.");
        }
    }

    /// Initiators know a disk by it.
    void serials() {
        for (const Item* unit : units_) {
            if (unit->parameter("scsi_sn").empty()) {
                work_.means_less(
                    unit->id,
                    "the old agent derived the disk's serial number from the resource name; "
                    "twinsite generates a different one",
                    "If an initiator identifies the disk by serial number or WWN, read the old "
                    "value there (lsblk -o NAME,SERIAL,WWN) and set scsi_sn on twinsite's target.");
            }
        }
    }

    /// EXPORTS have the numbers of their volumes: luns.cpp refuses others.
    void not_exported(const std::vector<ExportedUnit>& exports) {
        for (const Volume& volume : lun_.volumes) {
            if (std::none_of(exports.begin(), exports.end(), [&](const ExportedUnit& unit) {
                    return unit.number == volume.number;
                })) {
                work_.means_less(
                    item_.id,
                    fmt::format(
                        "it does not export volume {} of its mirror; twinsite exports all volumes",
                        volume.number),
                    "Initiators will see an additional disk.");
            }
        }
    }

    /// An unknown volume keeps its number, so that the topology is refused until it is corrected.
    std::string volume_numbered(const std::string& number, std::string_view key) {
        const auto volume = std::ranges::find(
            lun_.volumes, parse_integer(number, 0, 16383).value_or(-1), &Volume::number);
        if (volume != lun_.volumes.end() && !volume->name.empty()) {
            return volume->name;
        }
        work_.not_known(
            fmt::format("/luns/{}/target/{}", lun_.name, key),
            fmt::format("no DRBD configuration file shows a volume {}", printable(number)),
            "Pass the resource file with --drbd and import again.");
        return number;
    }

    void grants() {
        const std::string record = item_.take("grant_lun");
        if (record.empty()) {
            return;
        }
        lun_.target.grant_volume = volume_numbered(record, "grant_volume");
        lun_.target.grant_enforce = parse_boolean(item_.take("grant_enforce")).value_or(true);
        for (const std::string& number : split(item_.take("external_luns"))) {
            lun_.target.external_volumes.push_back(volume_numbered(number, "external_volumes"));
        }
        if (const auto port = parse_integer(item_.parameter("grant_port"), 1, 65535)) {
            lun_.target.grant_port = *port;
            static_cast<void>(item_.take("grant_port"));
        }
        for (const std::string& number : split(item_.take("reservation_luns"))) {
            lun_.target.reservation_volumes.push_back(
                volume_numbered(number, "reservation_volumes"));
        }
        for (const std::string& entry : split(item_.take("clients"))) {
            auto fields = split(entry, ",");
            fields.resize(4); // the topology is refused until a missing field is added
            Client client{fields[0], split(fields[1], "+"), fields[2], fields[3]};
            for (std::string& volume : client.volumes) {
                volume = volume_numbered(volume, "clients");
            }
            lun_.target.clients.push_back(std::move(client));
        }
    }

    void fixed_portals() {
        if (item_.parameter("alua_role") != "active") {
            return;
        }
        static_cast<void>(item_.take("alua_role"));
        static_cast<void>(item_.take("alua_id")); // follows from the mirror's port
        auto& fabrics = lun_.target.portals;
        for (const std::string& entry : split(item_.take("alua_portals"))) {
            const std::size_t equals = entry.find('=');
            const auto own = parse_portals(split(entry.substr(equals + 1), ","));
            report_other_ports(own);
            fabrics.resize(std::max(fabrics.size(), own.size()));
            for (std::size_t i = 0; i < own.size(); ++i) {
                fabrics[i][entry.substr(0, equals)] = own[i].address;
            }
        }
    }

    void report_other_ports(const std::vector<Portal>& all) {
        for (const Portal& portal : all) {
            if (portal.port != 3260) {
                work_.means_less(
                    item_.id,
                    fmt::format("it listens on port {}, but targets in a topology use port 3260",
                                portal.port),
                    "Configure the new port on the initiators when you replace the target.");
            }
        }
    }

    void ports() {
        const auto all = all_portals(item_);
        static_cast<void>(item_.take("portals"));
        report_other_ports(all);
        if (all.size() > 1) {
            work_.means_less(
                item_.id,
                fmt::format("it has {} portals, but the imported target has one", all.size()),
                "Initiators with multiple paths keep only the imported one.");
        }
    }
};

/// "24", "255.255.255.0"; 0 for what is neither.
std::int64_t prefix_of(const std::string& netmask) {
    if (const auto bits = parse_integer(netmask, 1, 128)) {
        return *bits;
    }
    const auto bytes = split(netmask, ".");
    std::uint32_t mask = 0;
    for (const std::string& byte : bytes) {
        const auto value = parse_integer(byte, 0, 255);
        if (!value || bytes.size() != 4) {
            return 0;
        }
        mask = mask << 8U | static_cast<std::uint32_t>(*value);
    }
    const int ones = std::countl_one(mask);
    return std::popcount(mask) == ones ? ones : 0;
}

std::string address_in(const Item& item) {
    const std::string six = item.parameter("ipv6addr");
    return six.empty() ? item.parameter("ip") : six;
}

/// What the agent of ITEM was told becomes ADDRESS, which stands at PLACE.
void read_one(Working& work, Item& item, const std::string& place, Address& address) {
    const std::string text = address_in(item);
    const auto slash = text.find('/');
    address.ip = text.substr(0, slash);
    address.nic = item.take("nic");
    std::string mask = slash == std::string::npos ? std::string{} : text.substr(slash + 1);
    for (const char* name : {"cidr_netmask", "netmask"}) {
        mask = mask.empty() ? item.parameter(name) : mask;
    }
    address.prefix = prefix_of(mask);
    if (address.ip.empty()) {
        work.not_known(place + "/ip",
                       fmt::format("{} does not specify it in a recognized parameter", item.id),
                       "Specify the value that initiators use.");
    }
    if (address.prefix == 0 && !mask.empty()) {
        work.not_known(place + "/prefix",
                       fmt::format("\"{}\" is not a valid netmask", printable(mask)),
                       "Specify the network's prefix length.");
    }
    if (address.prefix != 0) {
        static_cast<void>(item.take("cidr_netmask"));
        static_cast<void>(item.take("netmask"));
    }
    static_cast<void>(item.take("ip"));
    static_cast<void>(item.take("ipv6addr"));
    static_cast<void>(item.take("service_port"));
}

} // namespace

void read_target(Working& work, Item& target, const std::vector<Item*>& units, Lun& lun) {
    TargetReader(work, target, units, lun).run();
}

void read_address(Working& work, const std::vector<Item*>& addresses, const Item* target,
                  Lun& lun) {
    const auto named = target == nullptr ? std::vector<Portal>{} : portals(*target);
    const auto portal_of = [&](const Item* item) {
        return std::ranges::find(named, address_of(*item), &Portal::address);
    };
    std::vector<Item*> ordered = addresses;
    std::stable_sort(ordered.begin(), ordered.end(), [&](const Item* one, const Item* other) {
        return portal_of(one) < portal_of(other);
    });
    Item& first = *ordered.front();
    read_one(work, first, fmt::format("/luns/{}/address", lun.name), lun.address);
    for (Item* other : ordered) {
        if (other == &first) {
            continue;
        }
        if (lun.second_address.ip.empty() && portal_of(other) != named.end()) {
            read_one(work, *other, fmt::format("/luns/{}/second_address", lun.name),
                     lun.second_address);
            static_cast<void>(other->take("check_link_status")); // it never moves the LUN
            continue;
        }
        const std::string why =
            fmt::format("the LUN {} already has the address {}", lun.name, lun.address.ip);
        work.refused.emplace(other->id, why);
        work.not_placed(other->id, why,
                        "A LUN has one address, or two if its target listens on both; manage this "
                        "one outside twinsite.");
    }
}

std::string address_of(const Item& address) {
    const std::string text = address_in(address);
    return canonical_address(text.substr(0, text.find('/')));
}

bool is_unit_number(std::string_view text) {
    return parse_integer(text, 0, 16383).has_value();
}

std::vector<ExportedUnit> exported(const Item& item) {
    std::vector<ExportedUnit> units;
    if (item.is_logical_unit()) {
        units.push_back(
            {parse_integer(item.parameter("lun"), 0, 16383).value_or(0), item.parameter("path")});
        return units;
    }
    for (const std::string& word : split(item.parameter("luns"))) {
        const auto equals = word.find('=');
        if (equals != std::string::npos) {
            units.push_back({parse_integer(word.substr(0, equals), 0, 16383).value_or(0),
                             word.substr(equals + 1)});
        }
    }
    return units;
}

std::vector<Portal> all_portals(const Item& target) {
    return parse_portals(split(target.parameter("portals")));
}

std::vector<Portal> parse_portals(const std::vector<std::string>& words) {
    std::vector<Portal> portals;
    for (const std::string& word : words) {
        Portal portal{word, 3260};
        const bool bracket = word.starts_with('[');
        const auto mark = bracket ? word.find(']') : word.find(':');
        const bool plain_six = !bracket && std::count(word.begin(), word.end(), ':') > 1;
        if (mark != std::string::npos && !plain_six) {
            portal.address = word.substr(bracket ? 1 : 0, mark - (bracket ? 1 : 0));
            const auto colon = word.find(':', mark);
            if (colon != std::string::npos) {
                portal.port = parse_integer(word.substr(colon + 1), 1, 65535).value_or(3260);
            }
        }
        portal.address = canonical_address(portal.address);
        portals.push_back(std::move(portal));
    }
    return portals;
}

std::vector<Portal> portals(const Item& target) {
    std::vector<Portal> portals = all_portals(target);
    std::erase_if(portals, [](const Portal& each) {
        return each.address == "0.0.0.0" || each.address == "::" || each.address == "*";
    });
    return portals;
}

std::string names_resource(std::string_view path) {
    constexpr std::string_view by_res = "/dev/drbd/by-res/";
    if (!path.starts_with(by_res)) {
        return {};
    }
    path.remove_prefix(by_res.size());
    return std::string(path.substr(0, path.find('/')));
}

} // namespace twinsite::site::importing
