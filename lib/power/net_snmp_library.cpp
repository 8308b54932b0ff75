#include "net_snmp.hpp"

#include <twinsite/base/handle.hpp>

namespace twinsite::power::net_snmp {

namespace {

Result<Library> find_all() {
    OpenedLibrary library({TWINSITE_NETSNMP});
    if (!library.installed()) {
        return fail(ErrorKind::not_installed, "SNMP requires the net-snmp library " TWINSITE_NETSNMP
                                              ": install its package (libsnmp40 on Debian 12)");
    }
    Library found;
    library.find(found.free_enginetime, "free_enginetime")
        .find(found.generate_key, "generate_Ku")
        .find(found.initialise, "init_snmp")
        .find(found.set_boolean, "netsnmp_ds_set_boolean")
        .find(found.auth_oid, "sc_get_auth_oid")
        .find(found.priv_oid, "sc_get_priv_oid")
        .find(found.add_null_var, "snmp_add_null_var")
        .find(found.api_error, "snmp_api_errstring")
        .find(found.clone_pdu, "snmp_clone_pdu")
        .find(found.disable_log, "snmp_disable_log")
        .find(found.device_error, "snmp_errstring")
        .find(found.free_pdu, "snmp_free_pdu")
        .find(found.add_variable, "snmp_pdu_add_variable")
        .find(found.create_pdu, "snmp_pdu_create")
        .find(found.send, "snmp_sess_async_send")
        .find(found.close, "snmp_sess_close")
        .find(found.session_error, "snmp_sess_error")
        .find(found.init_session, "snmp_sess_init")
        .find(found.open, "snmp_sess_open")
        .find(found.read, "snmp_sess_read")
        .find(found.select_info, "snmp_sess_select_info")
        .find(found.session, "snmp_sess_session")
        .find(found.timeout, "snmp_sess_timeout")
        .find(found.report_type, "snmpv3_get_report_type")
        .find(found.auth_type, "usm_lookup_auth_type")
        .find(found.priv_type, "usm_lookup_priv_type")
        .find(found.last_error, "snmp_errno");
    if (!library.complete()) {
        return fail(ErrorKind::not_installed, TWINSITE_NETSNMP " lacks required functions");
    }
    return found;
}

} // namespace

const Result<Library>& load() {
    static const Result<Library> loaded = find_all();
    return loaded;
}

const Library& library() {
    return *load();
}

} // namespace twinsite::power::net_snmp
