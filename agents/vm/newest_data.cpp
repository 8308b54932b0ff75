#include "agents/vm/newest_data.hpp"

#include "agents/vm/resource_identity.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <system_error>

namespace twinsite::vm {

namespace {

constexpr char separator = '|';
constexpr std::size_t fields = 4;
constexpr std::size_t note_limit = 65536;

/// No value ends its field, and each comes back as it was: it is compared with a disk's source.
std::string escape(std::string_view value) {
    std::string text;
    for (const char c : value) {
        if (c == separator || c == '%' || static_cast<unsigned char>(c) < 0x20) {
            text += fmt::format("%{:02x}", static_cast<unsigned char>(c));
        } else {
            text += c;
        }
    }
    return text;
}

std::string unescape(std::string_view text) {
    std::string value;
    while (!text.empty()) {
        unsigned char code = 0;
        const char* digits = text.data() + 1;
        const bool escaped = text.size() > 2 && text[0] == '%' &&
                             std::from_chars(digits, digits + 2, code, 16).ptr == digits + 2;
        value += escaped ? static_cast<char>(code) : text[0];
        text.remove_prefix(escaped ? 3 : 1);
    }
    return value;
}

std::vector<std::string> split_fields(std::string_view text) {
    std::vector<std::string> all;
    while (!text.empty()) {
        const auto end = std::min(text.find(separator), text.size());
        all.push_back(unescape(text.substr(0, end)));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return all;
}

/// Short enough for a reason; the log has the whole path.
std::string short_name(const std::string& source) {
    const auto slash = source.rfind('/');
    const bool path = source.starts_with('/') && slash + 1 < source.size();
    return printable(path ? source.substr(slash + 1) : source, 40);
}

} // namespace

NewestData newest_data_of(const std::vector<hypervisor::DiskDrift>& drift, std::string_view node) {
    NewestData newest;
    for (const hypervisor::DiskDrift& disk : drift) {
        if (disk.kind == hypervisor::DriftKind::overlay ||
            disk.kind == hypervisor::DriftKind::moved) {
            newest.push_back({.target = disk.target,
                              .runs_on = disk.runs_on,
                              .file_says = disk.file_says,
                              .node = std::string(node)});
        }
    }
    return newest;
}

NewestData still_used(const NewestData& known, const std::vector<hypervisor::Disk>& disks) {
    NewestData used;
    for (const NewestDataOf& one : known) {
        const bool in_use = std::any_of(disks.begin(), disks.end(), [&](const auto& disk) {
            return disk.source == one.runs_on;
        });
        const bool told = std::any_of(used.begin(), used.end(), [&](const NewestDataOf& other) {
            return other.runs_on == one.runs_on && other.file_says == one.file_says;
        });
        if (in_use && !told) {
            used.push_back(one);
        }
    }
    return used;
}

std::string to_text(const NewestData& newest) {
    std::string text;
    for (const NewestDataOf& disk : newest) {
        for (const std::string& value : {disk.target, disk.runs_on, disk.file_says, disk.node}) {
            text += escape(value);
            text += separator;
        }
    }
    return text;
}

NewestData parse_newest_data(std::string_view text) {
    const auto values = split_fields(trim(text));
    NewestData newest;
    for (std::size_t at = 0; at + fields <= values.size(); at += fields) {
        newest.push_back({.target = values[at],
                          .runs_on = values[at + 1],
                          .file_says = values[at + 2],
                          .node = values[at + 3]});
    }
    return newest;
}

std::string sentence(const hypervisor::DiskDrift& drift, const std::string& domain) {
    const std::string target = printable(drift.target, 16);
    switch (drift.kind) {
    case hypervisor::DriftKind::overlay:
        return fmt::format("disk {0} uses the snapshot {1}, not the disk in config: virsh "
                           "blockcommit {2} {0} --active --pivot",
                           target, short_name(drift.runs_on), printable(domain, 24));
    case hypervisor::DriftKind::moved:
        return fmt::format("disk {} uses {}, but config specifies {}: update config", target,
                           short_name(drift.runs_on), short_name(drift.file_says));
    case hypervisor::DriftKind::attached:
        return fmt::format(
            "disk {} was attached but is not in config: it will be missing after a restart",
            target);
    case hypervisor::DriftKind::detached:
        return fmt::format(
            "disk {} was detached but is still in config: it will return after a restart", target);
    }
    return {};
}

NewestDataNote::NewestDataNote(const std::filesystem::path& folder, std::string_view resource)
    : newest_(folder / file_name(resource, "newest"))
    , settled_(folder / file_name(resource, "settled"))
    , untold_(folder / file_name(resource, "untold")) {}

NewestData NewestDataNote::read() const {
    return parse_newest_data(read_file(newest_, note_limit).value_or(""));
}

void NewestDataNote::write(const NewestData& newest) const {
    if (newest.empty()) {
        remove_file(newest_);
        return;
    }
    const auto written = make_state_folder(newest_.parent_path()).and_then([&] {
        return replace_file(newest_, to_text(newest) + "\n", 0600);
    });
    if (!written) {
        log::warning("cannot record the location of the newest disk data: {}",
                     written.error().message);
    }
}

void NewestDataNote::settle(const std::vector<hypervisor::Disk>& disks) const {
    std::string text;
    for (const hypervisor::Disk& disk : disks) {
        text += escape(disk.target) + separator + escape(disk.source) + separator;
    }
    const std::array<timespec, 2> now{timespec{.tv_sec = 0, .tv_nsec = UTIME_NOW},
                                      timespec{.tv_sec = 0, .tv_nsec = UTIME_NOW}};
    if (read_file(settled_, note_limit).value_or("") == text &&
        ::utimensat(AT_FDCWD, settled_.c_str(), now.data(), AT_SYMLINK_NOFOLLOW) == 0) {
        return;
    }
    const auto written = make_state_folder(settled_.parent_path()).and_then([&] {
        return replace_file(settled_, text, 0600);
    });
    static_cast<void>(written); // only a hint less at the next start
}

std::map<std::string, std::string> NewestDataNote::settled_on() const {
    const auto values = split_fields(read_file(settled_, note_limit).value_or(""));
    std::map<std::string, std::string> sources;
    for (std::size_t at = 0; at + 2 <= values.size(); at += 2) {
        sources.emplace(values[at], values[at + 1]);
    }
    return sources;
}

bool NewestDataNote::untold() const {
    std::error_code error;
    return std::filesystem::exists(untold_, error);
}

void NewestDataNote::set_untold(bool untold) const {
    if (!untold) {
        remove_file(untold_);
        return;
    }
    const auto written =
        make_state_folder(untold_.parent_path()).and_then([&] { return write_note(untold_, ""); });
    static_cast<void>(written); // then it is told once
}

std::optional<std::filesystem::file_time_type> NewestDataNote::settled() const {
    std::error_code error;
    const auto time = std::filesystem::last_write_time(settled_, error);
    return error ? std::nullopt : std::optional(time);
}

void NewestDataNote::forget() const {
    remove_file(newest_);
    remove_file(settled_);
    remove_file(untold_);
}

} // namespace twinsite::vm
