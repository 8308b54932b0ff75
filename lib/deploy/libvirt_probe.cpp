#include "lib/deploy/host_probe.hpp"
#include "lib/deploy/x509.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/local_certificates.hpp>

#include <grp.h>

namespace twinsite::deploy {

namespace {

constexpr Milliseconds libvirt_probe_timeout{30000};

/// The value of the first line `KEY = "VALUE"`, which is the one that libvirt uses.
std::string libvirt_setting(std::string_view text, std::string_view key,
                            const std::string& fallback = {}) {
    for (const std::string_view line : lines(text)) {
        const auto equals = line.find('=');
        if (equals == std::string_view::npos || trim(line.substr(0, equals)) != key) {
            continue;
        }
        const std::string_view value = trim(line.substr(equals + 1));
        const bool in_quotes = value.starts_with('"') || value.starts_with('\'');
        return std::string(in_quotes ? value.substr(1, value.find(value.front(), 1) - 1) : value);
    }
    return fallback;
}

/// libvirt also accepts a group ID, with or without a leading "+".
std::string qemu_group(std::string_view config) {
    std::string name = libvirt_setting(
        config, "group", ::getgrnam("libvirt-qemu") != nullptr ? "libvirt-qemu" : "qemu");
    const auto id = parse_integer(name.substr(name.starts_with('+') ? 1 : 0), 0, INT32_MAX);
    const group* found = id ? ::getgrgid(static_cast<gid_t>(*id)) : nullptr;
    return found == nullptr ? name : found->gr_name;
}

class LibvirtFiles {
public:
    explicit LibvirtFiles(std::filesystem::path root)
        : root_(std::move(root)) {}

    [[nodiscard]] std::string text(const std::string& path) const {
        return read_file(below_root(path)).value_or("");
    }

    /// As libvirt's clients decide it.
    [[nodiscard]] bool is_modular() const {
        std::error_code absent;
        return std::filesystem::exists(below_root("/run/libvirt/virtqemud-sock"), absent);
    }

    [[nodiscard]] TlsCredentials of_daemon(std::string_view config) const {
        const auto at = [&](std::string_view key, const std::string& standard) {
            const std::string path = libvirt_setting(config, key, standard);
            return examine(path, path != standard);
        };
        return {.service = "libvirt",
                .authority = at("ca_file", "/etc/pki/CA/cacert.pem"),
                .server = {at("key_file", "/etc/pki/libvirt/private/serverkey.pem"),
                           at("cert_file", "/etc/pki/libvirt/servercert.pem")},
                .client = {examine("/etc/pki/libvirt/private/clientkey.pem", false),
                           examine("/etc/pki/libvirt/clientcert.pem", false)}};
    }

    [[nodiscard]] TlsCredentials of_qemu() const {
        const std::string config = text("/etc/libvirt/qemu.conf");
        const std::string standard = "/etc/pki/qemu";
        // libvirt prefers this directory as soon as it exists.
        const std::string dedicated = "/etc/pki/libvirt-migrate";
        std::error_code ignored;
        const std::string directory =
            libvirt_setting(config, "migrate_tls_x509_cert_dir",
                            std::filesystem::exists(below_root(dedicated), ignored)
                                ? dedicated
                                : libvirt_setting(config, "default_tls_x509_cert_dir", standard));
        const auto at = [&](const char* name) {
            return examine(directory + "/" + name, directory != standard);
        };
        return {.service = "qemu",
                .authority = at("ca-cert.pem"),
                .server = {at("server-key.pem"), at("server-cert.pem")},
                .client = {at("client-key.pem"), at("client-cert.pem")},
                .key_group = qemu_group(config)};
    }

private:
    [[nodiscard]] std::filesystem::path below_root(const std::filesystem::path& path) const {
        return root_ / path.relative_path();
    }

    /// An unreadable file counts as the administrator's. An interrupted write leaves an empty one.
    [[nodiscard]] TlsFile examine(const std::string& path, bool configured) const {
        const auto content = read_file(below_root(path));
        const std::string pem = content.value_or("");
        const bool present = content ? !pem.empty() : content.error().kind != ErrorKind::not_found;
        std::error_code ignored;
        return {.path = path,
                .present = present,
                .foreign = configured || std::filesystem::is_symlink(below_root(path), ignored) ||
                           (present && !pem.starts_with(managed_marker)),
                .pem = x509::public_part(pem)};
    }

    std::filesystem::path root_;
};

} // namespace

std::vector<TlsCredentials> read_tls_credentials(const std::filesystem::path& root) {
    const LibvirtFiles files(root);
    const LibvirtDaemons daemons(files.is_modular());
    return {files.of_daemon(files.text(LibvirtDaemons::config_of(daemons.listener))),
            files.of_qemu()};
}

Result<process::Output> run_emulator(std::vector<std::string> arguments,
                                     process::CommandRunner& runner, const Clock& clock) {
    // libvirt's first choice. Asking it would start its daemon, which then probes QEMU.
    arguments.insert(arguments.begin(), "qemu-system-x86_64");
    auto output = runner.run({arguments, {}, {}}, Deadline::after(clock, libvirt_probe_timeout));
    if (output || output.error().kind != ErrorKind::not_installed) {
        return output;
    }
    const auto capabilities =
        runner.run_ok({{"virsh", "--connect", "qemu:///system", "domcapabilities"}, {}, {}},
                      Deadline::after(clock, 2 * libvirt_probe_timeout));
    const std::string text = capabilities.value_or("");
    constexpr std::string_view tag = "<path>"; // the first element
    const std::size_t begin = std::min(text.find(tag), text.size()) + tag.size();
    arguments.front() =
        begin > text.size() ? "" : text.substr(begin, text.find('<', begin) - begin);
    return arguments.front().starts_with('/')
               ? runner.run({arguments, {}, {}}, Deadline::after(clock, libvirt_probe_timeout))
               : output;
}

LibvirtReport probe_libvirt(process::CommandRunner& runner, const Clock& clock,
                            const std::filesystem::path& root) {
    const auto output_of = [&](std::vector<std::string> argv) {
        return runner
            .run_ok({std::move(argv), {}, {}}, Deadline::after(clock, libvirt_probe_timeout))
            .value_or("");
    };
    const LibvirtFiles files(root);
    const LibvirtDaemons daemons(files.is_modular());
    const std::string config = files.text(LibvirtDaemons::config_of(daemons.driver));
    const std::string uuid = libvirt_setting(config, "host_uuid");
    const char* uuid_file = libvirt_setting(config, "host_uuid_source") == "machine-id"
                                ? "/etc/machine-id"
                                : "/sys/class/dmi/id/product_uuid";
    const std::string socket = output_of(
        {"systemctl", "show", "--property=ActiveState,UnitFileState", daemons.tls_socket()});
    return {.credentials = read_tls_credentials(root),
            .host_name = std::string(trim(output_of({"hostname", "--fqdn"}))),
            .host_uuid = to_lower(trim(uuid.empty() ? files.text(uuid_file) : uuid)),
            .host_uuid_configured = !uuid.empty(),
            .socket_state = libvirt_setting(socket, "ActiveState"),
            .socket_unit_file = libvirt_setting(socket, "UnitFileState"),
            .modular = files.is_modular()};
}

} // namespace twinsite::deploy
