// What the client and the responder share of net-snmp. Private to lib/power.
#pragma once

#include <twinsite/power/snmp.hpp>

#include <net-snmp/net-snmp-config.h>

// Its order matters: everything else of net-snmp needs the line above.
#include <net-snmp/net-snmp-includes.h>

#include <string>
#include <vector>

namespace twinsite::power::net_snmp {

/// Once per process: no configuration file is read, no MIB loaded, nothing written to disk. Error
/// not_installed: the library is not there.
Status initialise(const std::string& application);

std::vector<oid> to_native(const Oid& oid);
Oid from_native(const oid* numbers, std::size_t count);
VarBind from_native(const variable_list& variable);
/// Appends a binding to PDU. Numbers that do not fit their type's 32 bits are refused.
Status append(netsnmp_pdu& pdu, const VarBind& binding);

/// Keys of a user, made from the passwords (RFC 3414, A.2): not yet localised to an engine.
struct Keys {
    const oid* auth_protocol = nullptr;
    std::size_t auth_protocol_length = 0;
    std::vector<u_char> auth;
    const oid* priv_protocol = nullptr;
    std::size_t priv_protocol_length = 0;
    std::vector<u_char> priv;
};
/// Error invalid_config: an unknown protocol, or a password shorter than the 8 bytes SNMP wants.
Result<Keys> make_keys(const SnmpV3User& user);

int native_level(SecurityLevel level);

// The functions of net-snmp that a client uses, found when the first device is opened. Linked, the
// library and the libcrypto behind it would cost metadata three times what metadata itself costs.
// Private to lib/power.

struct Library {
    decltype(&::free_enginetime) free_enginetime = nullptr;
    decltype(&::generate_Ku) generate_key = nullptr;
    decltype(&::init_snmp) initialise = nullptr;
    decltype(&::netsnmp_ds_set_boolean) set_boolean = nullptr;
    decltype(&::sc_get_auth_oid) auth_oid = nullptr;
    decltype(&::sc_get_priv_oid) priv_oid = nullptr;
    decltype(&::snmp_add_null_var) add_null_var = nullptr;
    decltype(&::snmp_api_errstring) api_error = nullptr;
    decltype(&::snmp_clone_pdu) clone_pdu = nullptr;
    decltype(&::snmp_disable_log) disable_log = nullptr;
    decltype(&::snmp_errstring) device_error = nullptr;
    decltype(&::snmp_free_pdu) free_pdu = nullptr;
    decltype(&::snmp_pdu_add_variable) add_variable = nullptr;
    decltype(&::snmp_pdu_create) create_pdu = nullptr;
    decltype(&::snmp_sess_async_send) send = nullptr;
    decltype(&::snmp_sess_close) close = nullptr;
    decltype(&::snmp_sess_error) session_error = nullptr;
    decltype(&::snmp_sess_init) init_session = nullptr;
    decltype(&::snmp_sess_open) open = nullptr;
    decltype(&::snmp_sess_read) read = nullptr;
    decltype(&::snmp_sess_select_info) select_info = nullptr;
    decltype(&::snmp_sess_session) session = nullptr;
    decltype(&::snmp_sess_timeout) timeout = nullptr;
    decltype(&::snmpv3_get_report_type) report_type = nullptr;
    decltype(&::usm_lookup_auth_type) auth_type = nullptr;
    decltype(&::usm_lookup_priv_type) priv_type = nullptr;
    /// The library's variable: why a session could not be opened.
    int* last_error = nullptr;
};

/// Loaded once per process. Error not_installed: the package is missing, or too old.
const Result<Library>& load();
/// After initialise(), which fails where the library cannot be had.
const Library& library();

} // namespace twinsite::power::net_snmp
