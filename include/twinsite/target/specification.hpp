// What should be exported: one iSCSI target with all its LUNs, as the admin asked for it.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/initiator/session.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::target {

/// Names and values of an implementation's switches, e.g. {"emulate_tpu", "1"}.
using Switches = std::map<std::string, std::string, std::less<>>;

struct Portal {
    std::string address; ///< numeric, in its shortest form; IPv6 without brackets
    std::uint16_t port = 3260;

    /// 192.0.2.1:3260 or [2001:db8::1]:3260.
    [[nodiscard]] std::string text() const;
    [[nodiscard]] bool ipv6() const { return address.find(':') != std::string::npos; }

    // NOLINTNEXTLINE(modernize-use-nullptr): clang-tidy takes the hidden 0 for a pointer
    friend auto operator<=>(const Portal&, const Portal&) = default;
};

using initiator::Credentials;

/// What an initiator sees of a LUN besides its blocks; the same on every node.
struct Identity {
    std::string serial;  ///< VPD page 0x80, and from it the NAA designator of page 0x83
    std::string vendor;  ///< T10 vendor identification, at most 8 characters
    std::string product; ///< at most 16 characters

    friend bool operator==(const Identity&, const Identity&) = default;
};

struct Lun {
    std::uint64_t number = 0;
    std::string path; ///< a block device or a regular file
    Identity identity{};
    bool read_only = false;
    bool thin = false; ///< even if PATH does not show it
    /// LIO only. If set, reservations are persistent, and the LUN starts with these APTPL records.
    std::optional<std::vector<std::string>> registrations{};
};

/// One initiator of the access list; empty credentials: the target's apply.
struct Initiator {
    std::string name;
    Credentials incoming{};
    Credentials outgoing{};
};

enum class Permission { read, write };
/// By LUN number.
using Permissions = std::map<std::uint64_t, Permission>;
/// By initiator name, in lower case.
using AccessList = std::map<std::string, Permissions>;

/// An initiator outside the cluster's control, with its own LUNs and mandatory CHAP.
struct Client {
    std::string name{}; ///< in lower case
    std::vector<std::uint64_t> luns{};
    Credentials incoming{}; ///< without a password, the client cannot log in
    std::string password_file{};
};

/// One of the two nodes that present an ALUA target.
struct AluaNode {
    std::string name{};
    std::vector<Portal> portals{};
};

/// Both nodes describe the portal groups and target port groups 1 and 2, and enable only their own.
struct Alua {
    unsigned local = 1;
    unsigned id = 0; ///< unique among the targets of a node
    std::vector<Portal> peer_portals{};
};

inline constexpr unsigned highest_alua_id = 16383;

struct Specification {
    std::string iqn;
    std::vector<Lun> luns;             ///< ascending numbers
    std::vector<Portal> portals;       ///< exactly these
    std::vector<Initiator> initiators; ///< empty: every initiator
    Credentials incoming{};            ///< initiators prove themselves with it
    Credentials outgoing{};            ///< the target proves itself with it (mutual CHAP)
    Switches lun_attributes{};         ///< of every LUN
    Switches session_parameters{};     ///< RFC 7143 keys, e.g. {"MaxBurstLength", "262144"}
    std::string alua_state{};          ///< "" or one of alua_states()
    bool iser = false;
    bool passwords_known = true;             ///< false: of the credentials only the users are
    bool initiator_credentials_known = true; ///< false: initiators may have some of their own
    /// LIO only. If set, the target starts with exactly these ACLs, and INITIATORS only supplies
    /// credentials. Afterwards they belong to enforce_access(), and the engine does not observe
    /// them.
    std::optional<AccessList> access{};
    std::vector<Client> clients{}; ///< the credentials of those ACLs in ACCESS
    std::optional<Alua> alua{};    ///< LIO only; LUNs are created in the standby state

    [[nodiscard]] bool open_to_all() const { return initiators.empty() && !access; }
};

inline constexpr std::uint64_t highest_lun = 16383; ///< flat addressing, SAM-5

/// iqn., eui. or naa. names of RFC 7143, 4.2.7, at most 223 bytes. Capitals and underscores, which
/// it forbids and people use, are taken. Error invalid_config.
Status check_iscsi_name(std::string_view name);

/// The same of an initiator, whose name we do not choose: any printable ASCII but '/' and ','.
Status check_initiator_name(std::string_view name);

/// "0=/dev/drbd0 1=/dev/drbd1", in any order; a number or a path twice is an error.
Result<std::vector<Lun>> parse_luns(std::string_view text);

/// "192.0.2.1:3260 [2001:db8::1]:3260"; without a port 3260. Host names are refused: they change.
Result<std::vector<Portal>> parse_portals(std::string_view text);

/// "NODE=PORTAL,PORTAL NODE=PORTAL": exactly two nodes. The result is sorted by name.
Result<std::vector<AluaNode>> parse_alua_portals(std::string_view text);

/// "INITIATOR,LUN+LUN,USER,PASSWORD_FILE ...". The files are not read.
Result<std::vector<Client>> parse_clients(std::string_view text);

/// Names separated by blanks.
Result<std::vector<Initiator>> parse_initiators(std::string_view text);

/// "NAME=VALUE NAME=VALUE" where every name is one of KNOWN.
Result<Switches> parse_switches(std::string_view text, const std::vector<std::string>& known);

/// Lines "INITIATOR USER PASSWORD [USER PASSWORD]"; the second pair is what the target proves
/// itself with. A line that begins with '#' is a comment; elsewhere it is a character like any
/// other. Fills the credentials of INITIATORS; errors name the line, not what is in it.
Status parse_initiator_credentials(std::string_view text, std::vector<Initiator>& initiators);

/// A user name that a target accepts. Error invalid_config.
Status check_user(std::string_view user);

/// A user and a password that a target accepts. Error invalid_config.
Status check_credentials(const Credentials& credentials);

/// active/optimized, active/nonoptimized, standby, unavailable: index = the SPC-4 state code.
const std::vector<std::string>& alua_states();

// A LUN's identity, derived from its target's name and its number and from nothing else, so that
// it is the same on every node, for every implementation and after every reinstallation.

inline constexpr std::string_view default_vendor = "TWINSITE";
inline constexpr std::string_view default_product = "VIRTUAL-DISK";

/// The name-based UUID (RFC 9562, version 5) of "IQN,NUMBER" in the namespace of URLs:
/// `uuidgen --sha1 --namespace @url --name IQN,NUMBER` prints the same.
std::string derived_serial(std::string_view iqn, std::uint64_t lun);

/// The NAA 6 designator that LIO makes of a serial (spc_gen_naa_6h_vendor_specific):
/// 6, company id 001405, then the serial's first 25 hexadecimal digits. Without "0x".
std::string naa_of_serial(std::string_view serial);

/// Fill every empty field of every LUN's identity. SERIALS is "" or "NUMBER=SERIAL ...", or one
/// serial when there is one LUN. Errors invalid_config: too long, not printable, used twice.
Status complete_identities(Specification& specification, std::string_view serials,
                           std::string_view vendor, std::string_view product);

} // namespace twinsite::target
