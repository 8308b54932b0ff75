#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/domain/source.hpp>
#include <twinsite/firmware/attachment.hpp>
#include <twinsite/initiator/connection.hpp>
#include <twinsite/xml/firmware_disk.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <nettle/base64.h>
#include <unistd.h>

#include <array>
#include <cerrno>

namespace twinsite::firmware {

namespace {

constexpr Milliseconds volume_login_timeout{5000};
constexpr Milliseconds volume_command_timeout{20000};

class DeviceVolume final : public Volume {
public:
    explicit DeviceVolume(FileDescriptor device)
        : device_(std::move(device)) {}

    Result<std::string> read(std::size_t offset, std::size_t bytes) override {
        TRY(transferred(::pread(device_.get(), buffer_.data(), bytes, static_cast<off_t>(offset)),
                        bytes));
        return std::string(buffer_.data(), bytes);
    }

    Status write(std::size_t offset, std::string_view data) override {
        const std::size_t bytes = data.copy(buffer_.data(), buffer_.size());
        return transferred(
            ::pwrite(device_.get(), buffer_.data(), bytes, static_cast<off_t>(offset)),
            data.size());
    }

    Status flush() override { return transferred(::fdatasync(device_.get()), 0); }

private:
    static Status transferred(ssize_t done, std::size_t wanted) {
        if (done < 0) {
            return fail(error_from_errno(errno, "I/O on the firmware volume"));
        }
        return static_cast<std::size_t>(done) == wanted
                   ? Status()
                   : fail(ErrorKind::protocol, "the firmware volume is too small");
    }

    FileDescriptor device_;
    alignas(io_alignment) std::array<char, slot_bytes> buffer_{};
};

class IscsiVolume final : public Volume {
public:
    IscsiVolume(initiator::Session session, const Clock& clock)
        : session_(std::move(session))
        , clock_(clock) {}

    Result<std::string> read(std::size_t offset, std::size_t bytes) override {
        return session_.read(offset, bytes, deadline());
    }
    Status write(std::size_t offset, std::string_view data) override {
        return session_.write(offset, data, deadline());
    }
    Status flush() override { return session_.flush(deadline()); }

private:
    [[nodiscard]] Deadline deadline() const {
        return Deadline::after(clock_, volume_command_timeout);
    }

    initiator::Session session_;
    const Clock& clock_;
};

Result<std::string> decode_secret(const std::filesystem::path& file) {
    const std::string text = TRY(read_private_file(file));
    std::string value(text.size(), '\0');
    std::size_t length = value.size();
    base64_decode_ctx context{};
    base64_decode_init(&context);
    if (base64_decode_update(&context, &length, reinterpret_cast<std::uint8_t*>(value.data()),
                             text.size(), text.data()) == 0) {
        return fail(ErrorKind::invalid_config, file.string() + " is not in base64");
    }
    return value.substr(0, length);
}

Result<std::string> libvirt_secret(const std::filesystem::path& directory,
                                   const std::string& name) {
    std::error_code absent;
    for (std::filesystem::path file : std::filesystem::directory_iterator(directory, absent)) {
        const auto document =
            xml::parse(file.extension() == ".xml" ? read_file(file).value_or("") : "");
        const xml::Element secret = document ? xml::root_of(*document) : xml::Element();
        if (secret.child("uuid").text() == to_lower(name) ||
            secret.child("usage").child("target").text() == name) {
            return decode_secret(file.replace_extension(".base64"));
        }
    }
    return fail(ErrorKind::invalid_config, "libvirt has no persistent secret " + printable(name));
}

Status read_iscsi_source(const domain::Source& source, Attachment& attachment) {
    const auto [host, port, socket] = source.server();
    const std::int64_t lun = source.lun().value_or(INT64_MAX);
    if (!source.is_iscsi() || source.iqn().empty() || host.empty() || lun > UINT16_MAX) {
        return fail(ErrorKind::invalid_config,
                    "the firmware volume must be a block device, a file or an iSCSI LUN");
    }
    attachment.login = {.portal = (host.find(':') == std::string::npos ? host : "[" + host + "]") +
                                  ":" + (port.empty() ? "3260" : port),
                        .target = source.iqn(),
                        .lun = static_cast<int>(lun),
                        .initiator = source.initiator.empty()
                                         ? initiator::qemu_default_name(attachment.uuid, "")
                                         : source.initiator,
                        .incoming = {source.user, ""}};
    attachment.secret = source.secret;
    return {};
}

} // namespace

std::string Attachment::name() const {
    return path.empty() ? fmt::format("iscsi://{}/{}/{}", login.portal, login.target, login.lun)
                        : path;
}

Result<Attachment> parse_attachment(std::string_view domain_xml) {
    const auto document = TRY(xml::parse(domain_xml));
    const xml::Element domain = xml::root_of(document);
    if (!domain.child("metadata").child("state", firmware_state::namespace_uri)) {
        return fail(ErrorKind::not_found, "the domain has no firmware volume");
    }
    const xml::Element disk = xml::firmware_disk(domain);
    const domain::Source source = domain::source_of(disk);
    Attachment attachment{domain.child("name").text(), domain.child("uuid").text(),
                          source.device + source.file};
    if (attachment.uuid.size() != 36 ||
        attachment.uuid.find_first_not_of("0123456789abcdef-") != std::string::npos) {
        return fail(ErrorKind::invalid_config, "the domain has no UUID in canonical form");
    }
    if (source.sliced) {
        return fail(ErrorKind::invalid_config, "the firmware volume cannot be a slice");
    }
    TRY(attachment.path.empty() ? read_iscsi_source(source, attachment) : Status());
    for (const xml::Element& tpm : domain.child("devices").children("tpm")) {
        attachment.uses_swtpm |= tpm.child("backend").attribute("type") == "emulator";
    }
    attachment.xml = fmt::format(
        "<domain>{}<metadata><f:state xmlns:f='{}'><disk>{}{}</disk></f:state></metadata></domain>",
        domain.child("uuid").dump(), firmware_state::namespace_uri,
        domain::source_element(disk).dump(), disk.child("auth").dump());
    return attachment;
}

Status check_state_paths(std::string_view domain_xml) {
    const auto document = TRY(xml::parse(domain_xml));
    const xml::Element domain = xml::root_of(document);

    const std::string expected =
        firmware_state::directory(domain.child("uuid").text()) + firmware_state::variables_file;
    if (domain::nvram_file(domain) != expected) {
        return fail(ErrorKind::invalid_config, "<nvram> must be " + expected);
    }
    for (const xml::Element& tpm : domain.child("devices").children("tpm")) {
        const xml::Element backend = tpm.child("backend");
        if (backend.attribute("type") == "emulator" &&
            (backend.attribute("version") != "2.0" || domain::source_of(backend).present)) {
            return fail(ErrorKind::invalid_config,
                        "the TPM must have version='2.0' and no <source>");
        }
    }
    return {};
}

Result<std::unique_ptr<Volume>> open_volume(const Attachment& attachment,
                                            const std::filesystem::path& secrets) {
    if (!attachment.path.empty()) {
        // The page cache would hide what another host has written.
        FileDescriptor device(::open(attachment.path.c_str(), O_RDWR | O_DIRECT | O_CLOEXEC));
        if (!device.valid()) {
            return fail(error_from_errno(errno, attachment.path));
        }
        return std::make_unique<DeviceVolume>(std::move(device));
    }
    static SystemClock clock;
    initiator::Login login = attachment.login;
    if (!attachment.secret.empty()) {
        login.incoming.password = TRY(libvirt_secret(secrets, attachment.secret));
    }
    auto session =
        TRY(initiator::Session::open(login, clock, Deadline::after(clock, volume_login_timeout)));
    return std::make_unique<IscsiVolume>(std::move(session), clock);
}

} // namespace twinsite::firmware
