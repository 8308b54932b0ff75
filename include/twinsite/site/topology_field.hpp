// What a row of <twinsite/site/topology_fields.hpp> is made of.
#pragma once

#include <twinsite/site/topology.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

/// What a string must look like, see lib/config/rules.hpp.
enum class Form {
    text,
    reference, ///< the name of something else in the file
    name,
    ip,
    host, ///< an address, or a host's name
    path,
    iscsi_name,
    drbd_device,
    window, ///< 22:00-05:00
    pool,   ///< vg0 or vg0/thin
    word,
    initiator_name,
    argument,    ///< a word that may contain backslashes
    outlet,      ///< a name or a number
    time_of_day, ///< 02:00
    destination, ///< a directory, or ssh://HOST/DIRECTORY
};

/// What the file may say about one key. The default is what the member is initialised with.
struct Field {
    bool required = false;
    Form form = Form::text;
    /// The only ones that are allowed; of a bool: what to write for true, and for false.
    std::vector<std::string_view> words{};
    /// Of a number. Of a list: how many things it holds.
    std::int64_t low = 0;
    std::int64_t high = std::int64_t{1} << 40;
    /// Numbers and bools are written only when they are not this.
    std::int64_t default_value = 0;
    bool always_written = false;
    /// The first of WORDS is not written, so that releases without this key can read the file.
    bool omit_first_word = false;
    /// Parameters, meta attributes, utilization or properties in the CIB that hold this value, or
    /// are there because of it; separated by blanks. An apply takes them back with the field.
    std::string_view cib{};
    /// The option in DRBD's or Corosync's own file.
    std::string_view option{};
    std::string_view help{};
};

// Parts of the file whose form is their own, or that have no struct to themselves.

/// { "rz1": {}, "rz2": {} }
struct Sites {
    std::vector<std::string>& names;
};
struct Witness {
    std::string& address;
    Arbitration& arbitration;
};
/// [ "storage", "compute" ]
struct Roles {
    Node& node;
};
struct Addresses {
    Node& node;
};
/// [ { "bmc": "192.0.2.5" ... }, { "pdu": "left", "outlet": "3" } ]: the BMC, if any, comes first.
struct PowerOf {
    Node& node;
};
/// { "rz1-a": "/dev/sdb", "rz2-a": "/dev/sdb" }
struct Disks {
    std::vector<Replica>& replicas;
};
/// [ { "rz1-a": "10.1.0.1", "rz2-a": "10.1.0.2" }, { "rz1-a": "10.2.0.1", "rz2-a": "10.2.0.2" } ]
struct Paths {
    std::vector<MirrorPath>& all;
};
/// Mirror and target of a LUN also say what its disk is, when it is the only one.
struct MirrorOf {
    Lun& lun;
};
struct TargetOf {
    Lun& lun;
};
/// [ "red", "blue/data" ]
struct VmDisks {
    Vm& vm;
};
/// "automatic", "manual" or { "window": "22:00-05:00" }
struct WhenToReturn {
    Policy& policy;
};

} // namespace twinsite::site
