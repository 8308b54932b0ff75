#include "lib/multipath/files.hpp"

#include <twinsite/base/format_version.hpp>
#include <twinsite/base/scsi_identity.hpp>
#include <twinsite/multipath/host.hpp>

#include <fmt/format.h>

#include <map>

namespace twinsite::multipath {

namespace {

constexpr std::uint64_t highest_lun = 16383; // flat addressing, SAM-5
constexpr const char* target_suffix = ".target";
constexpr const char* attachment_suffix = ".attachment";

/// A file of lines "KEY VALUE".
using Fields = std::map<std::string, std::string>;

Status write_fields(const std::filesystem::path& file, const Fields& fields) {
    std::string text = "version 1\n";
    for (const auto& [key, value] : fields) {
        if (value.find_first_of("\r\n") != std::string::npos) {
            return fail(ErrorKind::invalid_config, key + " contains a line break");
        }
        text += fmt::format("{} {}\n", key, value);
    }
    return write_if_changed(file, text);
}

Result<Fields> read_fields(const std::filesystem::path& file) {
    const std::string text = TRY(read_file(file));
    const std::string_view body = TRY(skip_version_line(text, file.string()));
    Fields fields;
    for (const std::string_view line : lines(body)) {
        if (const auto blank = line.find(' '); blank != std::string_view::npos) {
            fields.emplace(line.substr(0, blank), line.substr(blank + 1));
        }
    }
    return fields;
}

Error damaged_file(const std::filesystem::path& file) {
    return {ErrorKind::protocol, file.string() + " is damaged"};
}

template <typename Number>
bool read_number(std::string_view text, Number& into) {
    const auto number = parse_integer(text, 0, INT64_MAX);
    into = static_cast<Number>(number.value_or(0));
    return number == static_cast<std::int64_t>(into);
}

Result<std::optional<Attachment>> read_attachment(const std::filesystem::path& file) {
    auto read = read_fields(file);
    if (!read && read.error().kind == ErrorKind::not_found) {
        return std::nullopt;
    }
    Fields fields = TRY(std::move(read));
    Attachment found{.volume = {fields["iqn"]},
                     .owner = fields["owner"],
                     .issued = fields["issued"],
                     .initiator = fields["initiator"],
                     .closing = fields["closing"] != "no"};
    std::int64_t since = 0;
    if (!read_number(fields["lun"], found.volume.lun) || !read_number(fields["since"], since) ||
        !read_number(fields["offset"], found.claim.offset) ||
        !read_number(fields["size"], found.claim.size) || found.volume.wwid() != file.stem()) {
        return fail(damaged_file(file));
    }
    found.claim.lun = found.volume.lun;
    found.since = TimePoint(Milliseconds(since));
    if (read_number(fields["idle_since"], since)) {
        found.idle_since = TimePoint(Milliseconds(since));
    }
    for (const grant::Access access : {grant::Access::shared, grant::Access::read}) {
        if (fields["access"] == grant::to_string(access)) {
            found.claim.access = access;
        }
    }
    return found;
}

std::filesystem::path target_file(const Host& host, const std::string& iqn) {
    return host.state_directory() / (iqn + target_suffix);
}

std::filesystem::path attachment_file(const Host& host, const Volume& volume) {
    return host.state_directory() / (volume.wwid() + attachment_suffix);
}

} // namespace

grant::Endpoint Target::endpoint() const {
    grant::Endpoint made{portals.front().address, iqn, grant_port};
    for (std::size_t i = 1; i < portals.size(); ++i) {
        made.other_hosts.push_back(portals[i].address);
    }
    return made;
}

Status register_target(const Host& host, const Target& target) {
    std::string portals;
    for (const Portal& portal : target.portals) {
        portals += fmt::format("{},{},{} ", portal.address, portal.port, portal.group);
    }
    return write_fields(target_file(host, target.iqn),
                        {{"portals", portals},
                         {"node", target.node},
                         {"incoming_username", target.incoming.user},
                         {"incoming_password_file", target.incoming.password_file},
                         {"outgoing_username", target.outgoing.user},
                         {"outgoing_password_file", target.outgoing.password_file},
                         {"grants", target.grants ? "yes" : "no"},
                         {"grant_port", std::to_string(target.grant_port)},
                         {"grant_key_file", target.grant_key_file},
                         {"attribute", target.attribute}});
}

void unregister_target(const Host& host, const std::string& iqn) {
    remove_file(target_file(host, iqn));
}

Result<Target> registered_target(const Host& host, const std::string& iqn) {
    const auto file = target_file(host, iqn);
    Fields fields = TRY(read_fields(file));
    Target target{.iqn = iqn,
                  .node = fields["node"],
                  .incoming = {fields["incoming_username"], fields["incoming_password_file"]},
                  .outgoing = {fields["outgoing_username"], fields["outgoing_password_file"]},
                  .grants = fields["grants"] != "no",
                  .grant_key_file = fields["grant_key_file"],
                  .attribute = fields["attribute"]};
    for (const std::string& word : split(fields["portals"])) {
        const auto parts = split(word, ",");
        Portal& portal = target.portals.emplace_back();
        if (parts.size() != 3 || !read_number(parts[1], portal.port) ||
            !read_number(parts[2], portal.group)) {
            return fail(damaged_file(file));
        }
        portal.address = parts[0];
    }
    if (target.portals.empty() || !read_number(fields["grant_port"], target.grant_port)) {
        return fail(damaged_file(file));
    }
    return target;
}

std::string Volume::wwid() const {
    return "3" + scsi::naa_of_serial(scsi::derived_serial(iqn, lun));
}

std::optional<Volume> volume_of(const Host& host, std::string_view device) {
    if (!device.starts_with(std::string(device_prefix).append(wwid_prefix))) {
        return std::nullopt;
    }
    Paths targets = entries_in(host.state_directory()).value_or(Paths());
    std::erase_if(targets, [](const auto& file) { return file.extension() != target_suffix; });
    // The WWID is a hash of the target name and the LUN number.
    for (std::uint64_t lun = 0; lun <= highest_lun; ++lun) {
        for (const auto& file : targets) {
            if (Volume volume{file.stem(), lun}; volume.device() == device) {
                return volume;
            }
        }
    }
    return std::nullopt;
}

Result<std::vector<Attachment>> attachments(const Host& host) {
    const Paths files = TRY(entries_in(host.state_directory()));
    std::vector<Attachment> all;
    for (const auto& file : files) {
        if (file.extension() != attachment_suffix) {
            continue;
        }
        auto found = TRY(read_attachment(file));
        if (found) {
            all.push_back(std::move(*found));
        }
    }
    return all;
}

Result<std::optional<Attachment>> attachment_of(const Host& host, const Volume& volume) {
    return read_attachment(attachment_file(host, volume));
}

Status record_attachment(const Host& host, const Attachment& attachment) {
    const auto text_of = [](TimePoint time) {
        return std::to_string(
            std::chrono::duration_cast<Milliseconds>(time.time_since_epoch()).count());
    };
    return write_fields(
        attachment_file(host, attachment.volume),
        {{"iqn", attachment.volume.iqn},
         {"lun", std::to_string(attachment.volume.lun)},
         {"owner", attachment.owner},
         {"access", std::string(grant::to_string(attachment.claim.access))},
         {"offset", std::to_string(attachment.claim.offset)},
         {"size", std::to_string(attachment.claim.size)},
         {"issued", attachment.issued},
         {"initiator", attachment.initiator},
         {"since", text_of(attachment.since)},
         {"idle_since", attachment.idle_since ? text_of(*attachment.idle_since) : ""},
         {"closing", attachment.closing ? "yes" : "no"}});
}

void forget_attachment(const Host& host, const Volume& volume) {
    remove_file(attachment_file(host, volume));
}

} // namespace twinsite::multipath
