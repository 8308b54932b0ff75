// A domain's firmware volume, as its host reaches it.
#pragma once

#include <twinsite/firmware/record.hpp>
#include <twinsite/initiator/session.hpp>

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

namespace twinsite::firmware {

struct Attachment {
    std::string domain{};
    std::string uuid{};
    std::string path{};       ///< of a block device or file; "" for iSCSI
    initiator::Login login{}; ///< without the password
    std::string secret{};     ///< the UUID or usage of the libvirt secret that has it
    std::string xml{};        ///< the least of the domain that parse_attachment() needs
    bool uses_swtpm = false;

    [[nodiscard]] std::string name() const;
};

/// Errors: not_found if the domain has no firmware volume; invalid_config.
Result<Attachment> parse_attachment(std::string_view domain_xml);

/// Error invalid_config: libvirt would keep some of the domain's state outside the volume.
Status check_state_paths(std::string_view domain_xml);

/// SECRETS is libvirt's directory: a hook must not call libvirt, which hides private secrets
/// anyway.
Result<std::unique_ptr<Volume>>
open_volume(const Attachment& attachment,
            const std::filesystem::path& secrets = "/etc/libvirt/secrets");

} // namespace twinsite::firmware
