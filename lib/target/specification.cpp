#include <twinsite/base/input_text.hpp>
#include <twinsite/base/scsi_identity.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>
#include <twinsite/target/specification.hpp>

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

namespace twinsite::target {

namespace {

constexpr std::size_t longest_path = 490; // LIO: SE_UDEV_PATH_LEN and FD_MAX_DEV_NAME, less "\n"

bool printable_only(std::string_view text) {
    return std::all_of(text.begin(), text.end(), [](char c) { return c > 0x20 && c < 0x7f; });
}

Error bad(std::string message) {
    return {ErrorKind::invalid_config, std::move(message)};
}

Result<std::string> numeric_address(const std::string& text) {
    std::array<unsigned char, sizeof(in6_addr)> binary{};
    std::array<char, INET6_ADDRSTRLEN> shortest{};
    const int family = text.find(':') == std::string::npos ? AF_INET : AF_INET6;
    if (::inet_pton(family, text.c_str(), binary.data()) != 1 ||
        ::inet_ntop(family, binary.data(), shortest.data(), shortest.size()) == nullptr) {
        return fail(bad(fmt::format("\"{}\" is not a numeric IP address", printable(text))));
    }
    return std::string(shortest.data());
}

/// ADDRESS is in its shortest form.
Result<std::string> check_reachable(std::string address) {
    if (const auto usable = value_rules::portal_address(address); !usable) {
        return fail(bad("portal " + usable.error().message));
    }
    return address;
}

/// ADDRESS, ADDRESS:PORT, [ADDRESS], [ADDRESS]:PORT; an unbracketed IPv6 address has no port.
Result<Portal> parse_portal(const std::string& text) {
    std::string address = text;
    std::string port;
    if (text.starts_with('[')) {
        const auto end = text.find(']');
        if (end == std::string::npos ||
            (end + 1 < text.size() && (text[end + 1] != ':' || end + 2 == text.size()))) {
            return fail(bad(fmt::format("\"{}\" is not [ADDRESS]:PORT", printable(text))));
        }
        address = text.substr(1, end - 1);
        port = end + 1 < text.size() ? text.substr(end + 2) : "";
        if (address.find(':') == std::string::npos) {
            return fail(bad(fmt::format("\"{}\" is not an IPv6 address", printable(address))));
        }
    } else if (std::count(text.begin(), text.end(), ':') == 1) {
        address = text.substr(0, text.find(':'));
        port = text.substr(text.find(':') + 1);
        if (port.empty()) {
            return fail(bad(fmt::format("\"{}\" has no port after the colon", printable(text))));
        }
    }
    const auto number = port.empty() ? Result<std::int64_t>(3260) : parse_integer(port, 1, 65535);
    if (!number) {
        return fail(number.error().in("port of portal " + printable(text)));
    }
    return numeric_address(address).and_then(check_reachable).map([&](std::string shortest) {
        return Portal{std::move(shortest), static_cast<std::uint16_t>(*number)};
    });
}

Result<Lun> parse_lun(const std::string& word) {
    const auto equals = word.find('=');
    if (equals == std::string::npos) {
        return fail(bad(fmt::format("\"{}\" is not NUMBER=PATH", printable(word))));
    }
    const auto number =
        parse_integer(word.substr(0, equals), 0, static_cast<std::int64_t>(highest_lun));
    if (!number) {
        return fail(number.error().in("LUN number"));
    }
    std::string path = word.substr(equals + 1);
    if (!path.starts_with('/') || path.find(',') != std::string::npos || !printable_only(path) ||
        path.size() > longest_path) {
        return fail(bad(
            fmt::format("LUN {}: \"{}\" is not a usable absolute path", *number, printable(path))));
    }
    return Lun{.number = static_cast<std::uint64_t>(*number), .path = std::move(path)};
}

Result<Client> parse_client(const std::string& word) {
    const auto fields = split(word, ",");
    if (fields.size() != 4 || !fields[3].starts_with('/') || split(fields[1], "+").empty()) {
        return fail(bad(fmt::format("\"{}\" is not followed by ,LUN[+LUN],USER,/PASSWORD_FILE",
                                    printable(word.substr(0, word.find(','))))));
    }
    TRY(check_initiator_name(fields[0]));
    TRY(check_user(fields[2]));
    Client client{to_lower(fields[0]), {}, {fields[2], ""}, fields[3]};
    for (const std::string& lun : split(fields[1], "+")) {
        const auto number = TRY(parse_integer(lun, 0, static_cast<std::int64_t>(highest_lun)));
        client.luns.push_back(static_cast<std::uint64_t>(number));
    }
    return client;
}

constexpr std::size_t longest_serial = 36;  // what tgt keeps; LIO would take 254
constexpr std::size_t longest_vendor = 8;   // SPC-4, standard INQUIRY data
constexpr std::size_t longest_product = 16; // SPC-4, standard INQUIRY data

Status check_text(std::string_view what, std::string_view text, std::size_t limit) {
    const bool fine = !text.empty() && text.size() <= limit &&
                      std::all_of(text.begin(), text.end(),
                                  [](char c) { return c >= 0x20 && c < 0x7f && c != ','; });
    if (fine) {
        return {};
    }
    return fail(ErrorKind::invalid_config,
                fmt::format("{} \"{}\": at most {} printable ASCII characters, no comma", what,
                            printable(text), limit));
}

Result<std::map<std::uint64_t, std::string>> parse_serials(const Specification& specification,
                                                           std::string_view text) {
    std::map<std::uint64_t, std::string> serials;
    for (const std::string& word : split(text)) {
        const auto equals = word.find('=');
        if (equals == std::string::npos && specification.luns.size() == 1 && serials.empty()) {
            serials[specification.luns.front().number] = word;
            continue;
        }
        const auto number = parse_integer(std::string_view(word).substr(0, equals), 0,
                                          static_cast<std::int64_t>(highest_lun));
        if (equals == std::string::npos || !number) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("serial \"{}\" is not NUMBER=SERIAL", printable(word)));
        }
        serials[static_cast<std::uint64_t>(*number)] = word.substr(equals + 1);
    }
    return serials;
}

Status check_unique(const Specification& specification) {
    std::map<std::string, std::uint64_t> by_naa;
    for (const Lun& lun : specification.luns) {
        const auto [other, fresh] = by_naa.emplace(naa_of_serial(lun.identity.serial), lun.number);
        if (!fresh) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("LUN {} and {} would have the same identity {}: initiators "
                                    "would treat them as two paths to one disk",
                                    other->second, lun.number, other->first));
        }
    }
    return {};
}

} // namespace

std::string Portal::text() const {
    return ipv6() ? fmt::format("[{}]:{}", address, port) : fmt::format("{}:{}", address, port);
}

Status check_iscsi_name(std::string_view name) {
    return value_rules::target_name(name);
}

Status check_initiator_name(std::string_view name) {
    return value_rules::initiator_name(name);
}

Result<std::vector<Lun>> parse_luns(std::string_view text) {
    std::vector<Lun> luns;
    for (const std::string& word : split(text)) {
        auto lun = TRY(parse_lun(word));
        for (const Lun& other : luns) {
            if (other.number == lun.number) {
                return fail(bad(fmt::format("LUN {} is given twice", lun.number)));
            }
            if (other.path == lun.path) {
                return fail(bad(fmt::format("{} is given twice: as LUN {} and {}", lun.path,
                                            other.number, lun.number)));
            }
        }
        luns.push_back(std::move(lun));
    }
    if (luns.empty()) {
        return fail(bad("no LUN is given"));
    }
    std::sort(luns.begin(), luns.end(),
              [](const Lun& a, const Lun& b) { return a.number < b.number; });
    return luns;
}

Result<std::vector<Portal>> parse_portals(std::string_view text) {
    std::vector<Portal> portals;
    for (const std::string& word : split(text)) {
        auto portal = TRY(parse_portal(word));
        if (std::find(portals.begin(), portals.end(), portal) != portals.end()) {
            return fail(bad(fmt::format("portal {} is given twice", portal.text())));
        }
        portals.push_back(std::move(portal));
    }
    if (portals.empty()) {
        return fail(bad("no portal is given"));
    }
    return portals;
}

Result<std::vector<AluaNode>> parse_alua_portals(std::string_view text) {
    std::vector<AluaNode> nodes;
    std::string all;
    for (const std::string& word : split(text)) {
        const auto equals = word.find('=');
        if (equals == 0 || equals == std::string::npos) {
            return fail(bad(fmt::format("\"{}\" is not NODE=PORTAL[,PORTAL]", printable(word))));
        }
        const std::string list = join(split(word.substr(equals + 1), ","), " ");
        auto portals = TRY(parse_portals(list));
        nodes.push_back({word.substr(0, equals), std::move(portals)});
        all += list + " ";
    }
    if (nodes.size() != 2 || to_lower(nodes[0].name) == to_lower(nodes[1].name)) {
        return fail(bad("exactly two different nodes are required"));
    }
    const auto distinct = TRY(parse_portals(all));
    for (const Portal& portal : distinct) {
        if (portal.address == "0.0.0.0" || portal.address == "::") {
            return fail(bad(fmt::format("portal {} is a wildcard address", portal.text())));
        }
    }
    std::ranges::sort(nodes, {}, &AluaNode::name);
    return nodes;
}

Result<std::vector<Client>> parse_clients(std::string_view text) {
    std::vector<Client> clients;
    for (const std::string& word : split(text)) {
        auto client = TRY(parse_client(word));
        if (std::ranges::count(clients, client.name, &Client::name) > 0) {
            return fail(bad(fmt::format("{} is given twice", client.name)));
        }
        clients.push_back(std::move(client));
    }
    return clients;
}

Result<std::vector<Initiator>> parse_initiators(std::string_view text) {
    std::vector<Initiator> initiators;
    for (std::string& word : split(text)) {
        TRY(check_initiator_name(word));
        if (std::none_of(initiators.begin(), initiators.end(),
                         [&](const Initiator& other) { return other.name == word; })) {
            initiators.push_back({.name = std::move(word)});
        }
    }
    return initiators;
}

Result<Switches> parse_switches(std::string_view text, const std::vector<std::string>& known) {
    Switches switches;
    for (const std::string& word : split(text)) {
        const auto equals = word.find('=');
        const std::string name = word.substr(0, equals);
        if (equals == std::string::npos || equals + 1 == word.size()) {
            return fail(bad(fmt::format("\"{}\" is not NAME=VALUE", printable(word))));
        }
        if (std::find(known.begin(), known.end(), name) == known.end()) {
            const std::string near = nearest(name, known);
            return fail(bad(fmt::format("\"{}\" is not known{}", printable(name),
                                        near.empty() ? "" : ": did you mean " + near + "?")));
        }
        std::string value = word.substr(equals + 1);
        if (!printable_only(value) || value.size() > 64) {
            return fail(bad(fmt::format("the value of {} is invalid", name)));
        }
        switches[name] = std::move(value);
    }
    return switches;
}

Status parse_initiator_credentials(std::string_view text, std::vector<Initiator>& initiators) {
    text = TRY(utf8_text(text));
    std::size_t number = 0;
    for (const std::string_view line : lines(text)) {
        ++number;
        const auto words = split(line);
        if (words.empty() || words.front().starts_with('#')) {
            continue;
        }
        const auto fail_here = [&](std::string_view why) {
            return fail(bad(fmt::format("line {}: {}", number, why)));
        };
        if (words.size() != 3 && words.size() != 5) {
            return fail_here("expected INITIATOR USER PASSWORD [USER PASSWORD]");
        }
        const auto initiator =
            std::find_if(initiators.begin(), initiators.end(),
                         [&](const Initiator& one) { return one.name == words[0]; });
        if (initiator == initiators.end()) {
            return fail_here("the initiator is not listed in allowed_initiators");
        }
        initiator->incoming = {words[1], words[2]};
        if (words.size() == 5) {
            initiator->outgoing = {words[3], words[4]};
        }
        for (const Credentials& one : {initiator->incoming, initiator->outgoing}) {
            if (auto checked = check_credentials(one); !one.empty() && !checked) {
                return fail_here(checked.error().message);
            }
        }
    }
    return {};
}

Status check_user(std::string_view user) {
    return value_rules::chap_user(user);
}

Status check_credentials(const Credentials& credentials) {
    TRY(check_user(credentials.user));
    return value_rules::chap_password(credentials.password);
}

const std::vector<std::string>& alua_states() {
    static const std::vector<std::string> states{"active/optimized", "active/nonoptimized",
                                                 "standby", "unavailable"};
    return states;
}

std::string derived_serial(std::string_view iqn, std::uint64_t lun) {
    return scsi::derived_serial(iqn, lun);
}

std::string naa_of_serial(std::string_view serial) {
    return scsi::naa_of_serial(serial);
}

Status complete_identities(Specification& specification, std::string_view serials,
                           std::string_view vendor, std::string_view product) {
    const auto given = TRY(parse_serials(specification, serials));
    for (Lun& lun : specification.luns) {
        const auto serial = given.find(lun.number);
        lun.identity.serial =
            serial == given.end() ? derived_serial(specification.iqn, lun.number) : serial->second;
        lun.identity.vendor = vendor.empty() ? default_vendor : vendor;
        lun.identity.product = product.empty() ? default_product : product;
        for (const auto& checked :
             {check_text("serial", lun.identity.serial, longest_serial),
              check_text("vendor_id", lun.identity.vendor, longest_vendor),
              check_text("product_id", lun.identity.product, longest_product)}) {
            if (!checked) {
                return checked;
            }
        }
    }
    for (const auto& [number, serial] : given) {
        const bool known = std::any_of(specification.luns.begin(), specification.luns.end(),
                                       [n = number](const Lun& lun) { return lun.number == n; });
        if (!known) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("a serial is given for LUN {}, which is not in luns", number));
        }
    }
    return check_unique(specification);
}

} // namespace twinsite::target
