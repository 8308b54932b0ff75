#include "settings.hpp"

namespace twinsite::fencing {

namespace {

const std::vector<Option>& connection_options() {
    static const std::vector<Option> all{
        {.name = "action",
         .letter = 'o',
         .argument = "action",
         .shortdesc = "Fencing action: on, off, reboot, status, list, list-status, monitor, "
                      "validate-all, metadata, manpage",
         .default_value = "reboot"},
        {.name = "ip",
         .letter = 'a',
         .argument = "ip",
         .shortdesc = "IP address or name of the PDU",
         .required = true,
         .old_name = "ipaddr"},
        {.name = "ipport",
         .letter = 'u',
         .argument = "port",
         .type = Type::integer,
         .shortdesc = "UDP or TCP port of the PDU (default: 161 for SNMP, otherwise the standard "
                      "port of the protocol)"},
        {.name = "plug",
         .letter = 'n',
         .argument = "id",
         .shortdesc = "Outlets that power the node, by number or name, separated by "
                      "plug_separator; all must be off before any is switched on",
         .old_name = "port"},
        {.name = "model",
         .argument = "family",
         .shortdesc = "PDU family: the name of a model file, or auto to detect it",
         .default_value = "auto"},
        {.name = "method",
         .letter = 'm',
         .argument = "method",
         .type = Type::select,
         .shortdesc =
             "Reboot method: onoff sends separate off and on commands; cycle uses the power cycle "
             "command of the device and succeeds only if all outlets were observed off",
         .default_value = "onoff",
         .choices = {"onoff", "cycle"}},
        {.name = "inet4_only",
         .letter = '4',
         .type = Type::boolean,
         .shortdesc = "Use IPv4 addresses only"},
        {.name = "inet6_only",
         .letter = '6',
         .type = Type::boolean,
         .shortdesc = "Use IPv6 addresses only"},
    };
    return all;
}

const std::vector<Option>& snmp_options() {
    static const std::vector<Option> all{
        {.name = "snmp_version",
         .letter = 'd',
         .argument = "version",
         .type = Type::select,
         .shortdesc = "SNMP version (default: 3 if username is set, otherwise 1)",
         .choices = {"1", "2c", "3"}},
        {.name = "community",
         .letter = 'c',
         .argument = "community",
         .shortdesc =
             "SNMP community with write access; versions 1 and 2c require this or community_file"},
        {.name = "community_file",
         .argument = "file",
         .shortdesc = "File whose first line is the community, readable by root only"},
        {.name = "username",
         .letter = 'l',
         .argument = "name",
         .shortdesc = "User name for SNMPv3 or HTTP",
         .old_name = "login"},
        {.name = "password",
         .letter = 'p',
         .argument = "password",
         .shortdesc = "Login password, or SNMPv3 authentication password",
         .old_name = "passwd"},
        {.name = "password_file",
         .argument = "file",
         .shortdesc = "File whose first line is the password, readable by root only"},
        {.name = "password_script",
         .letter = 'S',
         .argument = "script",
         .shortdesc =
             "Program that prints the password on its first line; it is run without a shell",
         .old_name = "passwd_script"},
        {.name = "snmp_sec_level",
         .letter = 'E',
         .argument = "level",
         .type = Type::select,
         .shortdesc = "SNMPv3 security level (default: the highest the given passwords and "
                      "protocols allow)",
         .choices = {"noAuthNoPriv", "authNoPriv", "authPriv"}},
        {.name = "snmp_auth_prot",
         .letter = 'b',
         .argument = "prot",
         .type = Type::select,
         .shortdesc = "SNMPv3 authentication protocol",
         .default_value = "SHA",
         .choices = {"MD5", "SHA", "SHA-224", "SHA-256", "SHA-384", "SHA-512"}},
        {.name = "snmp_priv_prot",
         .letter = 'B',
         .argument = "prot",
         .type = Type::select,
         .shortdesc = "SNMPv3 privacy protocol (default: AES)",
         .choices = {"DES", "AES", "AES-128", "AES-192", "AES-256"}},
        {.name = "snmp_priv_passwd",
         .letter = 'P',
         .argument = "pass",
         .shortdesc = "SNMPv3 privacy password (default: the password)"},
        {.name = "snmp_priv_passwd_file",
         .argument = "file",
         .shortdesc = "File whose first line is the privacy password, readable by root only"},
        {.name = "snmp_priv_passwd_script",
         .letter = 'R',
         .argument = "script",
         .shortdesc = "Program whose first line of output is the privacy password"},
    };
    return all;
}

const std::vector<Option>& http_options() {
    static const std::vector<Option> all{
        {.name = "ssl",
         .letter = 'z',
         .argument = "true/false",
         .type = Type::boolean,
         .shortdesc = "Use TLS for HTTP connections to the PDU",
         .default_value = "1"},
        {.name = "ssl_insecure",
         .type = Type::boolean,
         .shortdesc = "Do not verify the PDU's certificate"},
        {.name = "ssl_ca_file",
         .argument = "file",
         .shortdesc =
             "PEM file of CA certificates for verifying the PDU (default: the system trust store)"},
    };
    return all;
}

const std::vector<Option>& timing_options() {
    static const std::vector<Option> all{
        {.name = "power_timeout",
         .argument = "seconds",
         .type = Type::second,
         .shortdesc = "Total time allowed for the outlets to reach the requested state",
         .default_value = "20"},
        {.name = "login_timeout",
         .argument = "seconds",
         .type = Type::second,
         .shortdesc = "Time to wait for the first response from the device",
         .default_value = "5"},
        {.name = "shell_timeout",
         .argument = "seconds",
         .type = Type::second,
         .shortdesc = "Time to wait for the response to a single request",
         .default_value = "5"},
        {.name = "power_wait",
         .argument = "seconds",
         .type = Type::second,
         .shortdesc = "Time to wait after a command before checking the outlets",
         .default_value = "0"},
        {.name = "settle_time",
         .argument = "seconds",
         .type = Type::second,
         .shortdesc = "Time for which the outlets must continuously report off",
         .default_value = "1"},
        {.name = "reboot_hold",
         .argument = "seconds",
         .type = Type::second,
         .shortdesc = "Time to keep the outlets off during a reboot",
         .default_value = "2"},
        {.name = "stonith_status_sleep",
         .argument = "seconds",
         .type = Type::second,
         .shortdesc = "Maximum interval between outlet status checks",
         .default_value = "1"},
        {.name = "delay",
         .argument = "seconds",
         .type = Type::second,
         .shortdesc = "Time to wait before an off or reboot action",
         .default_value = "0"},
        {.name = "retry_on",
         .argument = "attempts",
         .type = Type::integer,
         .shortdesc = "Number of attempts to restore power during a reboot",
         .default_value = "1"},
        {.name = "disable_timeout",
         .argument = "true/false",
         .shortdesc = "Ignored (accepted for compatibility); timeouts always apply"},
    };
    return all;
}

const std::vector<Option>& output_options() {
    static const std::vector<Option> all{
        {.name = "separator",
         .letter = 'C',
         .argument = "char",
         .shortdesc = "Column separator for the output of list",
         .default_value = ","},
        {.name = "plug_separator",
         .argument = "char",
         .shortdesc = "Separator for multiple outlets in plug",
         .default_value = ","},
        {.name = "model_dir",
         .argument = "directory",
         .shortdesc = "Directory that contains the model files",
         .default_value = TWINSITE_MODEL_DIR},
        {.name = "verbose_level",
         .argument = "level",
         .type = Type::integer,
         .shortdesc = "Verbosity: 0 logs errors and warnings, 1 or higher logs each step"},
        {.name = "debug_file",
         .letter = 'D',
         .argument = "debugfile",
         .shortdesc =
             "Ignored (accepted for compatibility); messages go to stderr, which the cluster logs",
         .old_name = "debug"},
    };
    return all;
}

std::vector<Option> options() {
    std::vector<Option> joined;
    for (const auto* some : {&connection_options(), &snmp_options(), &http_options(),
                             &timing_options(), &output_options(), &common_options()}) {
        joined.insert(joined.end(), some->begin(), some->end());
    }
    return joined;
}

const std::vector<Action>& actions() {
    static const std::vector<Action> all{
        {"on", "Switches all outlets on. Succeeds when each one reports on."},
        {"off", "Switches all outlets off. Succeeds when all of them report off at the same time."},
        {"reboot",
         "Switches all outlets off, waits, and switches them on. Succeeds if the power-off was "
         "confirmed; an outlet that stays off causes only a warning. This is the default."},
        {"status",
         "Exits with 0 if any outlet is on, 2 if all are off, and 1 if the state is unknown."},
        {"list", "Prints each outlet: number, separator, name. Characters that would confuse "
                 "Pacemaker are replaced by '_'."},
        {"list-status", "Same as list, with ON, OFF or UNKNOWN in a third column."},
        {"monitor", "Succeeds if the device belongs to the PDU family and its outlets can be read. "
                    "Also verifies write access if the family has a no-op command."},
        {"validate-all", "Checks the parameters without contacting the device."},
        {"metadata", "Prints the agent metadata as XML."},
        {"manpage", "Prints this manual page in man(7) format."},
    };
    return all;
}

} // namespace

const Program& netpdu() {
    static const Program it{
        .name = "fence_netpdu",
        .shortdesc = "Fence agent for networked power outlets (PDUs)",
        .longdesc =
            "fence_netpdu switches the power outlets of a node through a networked power "
            "distribution unit (PDU). An action succeeds only if the device reports the requested "
            "state for all outlets of the node at the same time. An outlet that is pending, in "
            "error, unreadable or unknown is never treated as off. For a node with two power "
            "supplies on one PDU, specify both outlets (plug=1,2 or pcmk_host_map=\"node1:1,2\"). "
            "With two PDUs, configure two fence devices in one fencing level. Each PDU family is "
            "described by a model file and is detected automatically unless model is set.",
        .options = options(),
        .actions = actions(),
        .exit_status = "0 means success (for status: on). 2 means off (status only). Any other "
                       "value is an error, and the state of the outlets is unknown."};
    return it;
}

} // namespace twinsite::fencing
