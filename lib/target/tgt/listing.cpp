#include "lib/target/tgt/listing.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>
#include <uuid/uuid.h>

#include <algorithm>
#include <array>
#include <optional>
#include <random>
#include <set>
#include <span>

namespace twinsite::target::tgt {

namespace {

/// What follows LABEL in LINE.
std::optional<std::string_view> after(std::string_view line, std::string_view label) {
    if (!line.starts_with(label)) {
        return std::nullopt;
    }
    return trim(line.substr(label.size()));
}

std::int64_t number_in(std::string_view text) {
    return parse_integer(text.substr(0, text.find(' ')), 0, INT64_MAX).value_or(0);
}

constexpr std::string_view luns_begin = "LUN information:";

using Lines = std::span<const std::string_view>;

/// The lines of one target.
class TargetParser {
public:
    ListedTarget parse(std::int64_t id, Lines all) {
        target_.id = id;
        const auto colon = all.front().find(": ");
        target_.name = colon == std::string_view::npos ? "" : trim(all.front().substr(colon + 2));
        // What initiators say stands before the LUNs: the last such line is tgt's own.
        const auto found = std::find_if(all.rbegin(), all.rend(), [](std::string_view line) {
            return trim(line) == luns_begin;
        });
        const auto luns = static_cast<std::size_t>(all.rend() - found); // behind that line; 0: none
        for (const std::string_view line : all.subspan(1, luns == 0 ? all.size() - 1 : luns - 1)) {
            nexus(trim(line));
        }
        section_ = luns_begin;
        for (const std::string_view whole : all.subspan(luns == 0 ? all.size() : luns)) {
            const std::string_view line = trim(whole);
            if (line.ends_with(" information:")) {
                section_ = line;
            } else if (!line.empty()) {
                take(line);
            }
        }
        std::erase_if(target_.luns, [](const ListedLun& lun) { return lun.number == 0; });
        return std::move(target_);
    }

private:
    void take(std::string_view line) {
        if (section_ == luns_begin) {
            lun(line);
        } else if (section_ == "Account information:") {
            constexpr std::string_view outgoing = " (outgoing)";
            if (line.ends_with(outgoing)) {
                target_.outgoing_users.emplace_back(line.substr(0, line.size() - outgoing.size()));
            } else {
                target_.incoming_users.emplace_back(line);
            }
        } else if (section_ == "ACL information:") {
            target_.access.emplace_back(line);
        }
    }

    void nexus(std::string_view line) {
        if (const auto session = after(line, "I_T nexus:")) {
            session_ = static_cast<std::uint64_t>(number_in(*session));
        } else if (const auto connection = after(line, "Connection:")) {
            target_.connections.emplace_back(session_,
                                             static_cast<std::uint32_t>(number_in(*connection)));
        }
    }

    void lun(std::string_view line) {
        if (const auto number = after(line, "LUN:")) {
            target_.luns.push_back({.number = static_cast<std::uint64_t>(number_in(*number))});
            return;
        }
        if (target_.luns.empty()) {
            return;
        }
        ListedLun& lun = target_.luns.back();
        if (const auto id = after(line, "SCSI ID:")) {
            lun.scsi_id = *id;
        } else if (const auto serial = after(line, "SCSI SN:")) {
            lun.serial = *serial;
        } else if (const auto online = after(line, "Online:")) {
            lun.online = *online == "Yes";
        } else if (const auto read_only = after(line, "Readonly:")) {
            lun.read_only = *read_only == "Yes";
        } else if (const auto thin = after(line, "Thin-provisioning:")) {
            lun.thin = *thin == "Yes";
        } else if (const auto size = after(line, "Size:")) {
            constexpr std::string_view label = "Block size: ";
            const auto at = size->find(label);
            lun.block_size = at == std::string_view::npos ? "" : size->substr(at + label.size());
        } else if (const auto path = after(line, "Backing store path:")) {
            lun.path = *path;
        }
    }

    ListedTarget target_;
    std::string_view section_;
    std::uint64_t session_ = 0;
};

} // namespace

std::vector<ListedTarget> parse_targets(std::string_view text, const Exists& exists) {
    constexpr std::string_view head = "Target ";
    const auto all = lines(text);
    std::vector<std::pair<std::size_t, std::int64_t>> heads; // the line, and whose it claims to be
    std::set<std::int64_t> ids;
    for (std::size_t at = 0; at < all.size(); ++at) {
        const std::string_view id = all[at].starts_with(head) ? all[at].substr(head.size()) : "";
        if (const auto number = parse_integer(id.substr(0, id.find(':')), INT32_MIN, INT32_MAX)) {
            heads.emplace_back(at, *number);
            ids.insert(*number);
        }
    }
    // tgt sorts its targets. From the last one up, the last line of each is its own, or stands in
    // what was said to it: both end at the next one's.
    std::vector<ListedTarget> targets;
    std::size_t end = all.size();
    for (auto id = ids.rbegin(); id != ids.rend(); ++id) {
        const auto own = std::find_if(heads.rbegin(), heads.rend(), [&](const auto& one) {
            return one.second == *id && one.first < end;
        });
        if (own != heads.rend() && exists(*id)) {
            targets.push_back(
                TargetParser().parse(*id, Lines(all).subspan(own->first, end - own->first)));
            end = own->first;
        }
    }
    std::reverse(targets.begin(), targets.end());
    return targets;
}

std::optional<ListedTarget> parse_marked_target(std::string_view text, std::int64_t id,
                                                std::string_view mark) {
    const auto all = lines(text);
    const auto own = std::find_if(all.begin(), all.end(), [&](std::string_view line) {
        return !mark.empty() && after(trim(line), "SCSI SN:") == mark;
    });
    if (own == all.end()) {
        return std::nullopt;
    }
    // What initiators say stands before a target's LUNs, and LUN 0 is the first of these.
    const auto end = std::find_if(
        own, all.end(), [](std::string_view line) { return line.starts_with("Target "); });
    const std::string head = "Target " + std::to_string(id) + ":";
    const auto begin = std::find_if(std::make_reverse_iterator(own), all.rend(),
                                    [&](std::string_view line) { return line.starts_with(head); });
    if (begin == all.rend()) {
        return std::nullopt;
    }
    ListedTarget target = TargetParser().parse(id, Lines(std::prev(begin.base()), end));
    target.mark = mark;
    return target;
}

std::vector<std::string> parse_portals_listing(std::string_view text) {
    std::vector<std::string> portals;
    for (const std::string_view line : lines(text)) {
        if (const auto portal = after(line, "Portal:")) {
            portals.emplace_back(portal->substr(0, portal->find(',')));
        }
    }
    return portals;
}

namespace {

// No iSCSI name begins with a dot: no target's file has this name.
constexpr const char* secret_file = ".secret";

} // namespace

std::string mark_of(const std::filesystem::path& folder, std::string_view iqn) {
    const std::string secret(trim(read_file(folder / secret_file, 256).value_or("")));
    if (secret.empty()) {
        return {};
    }
    const std::string both = fmt::format("{}\n{}", secret, iqn);
    std::array<unsigned char, 16> uuid{};
    ::uuid_generate_sha1(uuid.data(), *::uuid_get_template("oid"), both.c_str(), both.size());
    std::array<char, UUID_STR_LEN> text{};
    ::uuid_unparse_lower(uuid.data(), text.data());
    return text.data();
}

std::string make_mark(const std::filesystem::path& folder, std::string_view iqn) {
    if (std::string mark = mark_of(folder, iqn); !mark.empty()) {
        return mark;
    }
    std::random_device source;
    const std::string secret =
        fmt::format("{:08x}{:08x}{:08x}{:08x}\n", source(), source(), source(), source());
    const auto kept = make_state_folder(folder).and_then(
        [&] { return replace_file(folder / secret_file, secret, 0600); });
    if (!kept) {
        log::info("cannot store the marker that separates tgt's output from text supplied by "
                  "initiators: {}",
                  kept.error().message);
    }
    return mark_of(folder, iqn);
}

} // namespace twinsite::target::tgt
