#include <twinsite/backup/store.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::backup {

namespace {

constexpr std::string_view heading = "twinsite-backup";
constexpr std::string_view suffix = ".manifest";
constexpr std::size_t digest_size = 64;
constexpr std::int64_t largest_number = std::int64_t{1} << 60;

bool is_hexadecimal(std::string_view text, std::size_t size = digest_size) {
    return text.size() == size &&
           text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::string last_line_for(std::string_view text) {
    return fmt::format("end {}\n", digest_of(text));
}

bool take_line(Manifest& manifest, std::string_view line) {
    if (is_hexadecimal(line) && !manifest.disks.empty()) {
        manifest.disks.back().digests.emplace_back(line);
        return true;
    }
    const auto words = split(line);
    if (words.size() != 3 || printable(line, line.size()) != line) {
        return false;
    }
    const auto number = parse_integer(words[2], 0, largest_number);
    if (words[0] == "made" && number) {
        manifest.cluster = words[1];
        manifest.time = std::min(*number, std::int64_t{1} << 37); // a calendar has its end
    } else if (words[0] == "disk" && number) {
        manifest.disks.push_back({words[1], *number});
    } else if (words[0] == "file" && is_hexadecimal(words[2])) {
        manifest.files[words[1]] = words[2];
    } else {
        return false;
    }
    return true;
}

std::set<std::string> digests_in(const Manifest& manifest) {
    std::set<std::string> all;
    for (const Manifest::Disk& disk : manifest.disks) {
        all.insert(disk.digests.begin(), disk.digests.end());
    }
    for (const auto& [name, digest] : manifest.files) {
        all.insert(digest);
    }
    return all;
}

Status lock(Session& session, const std::string& folder) {
    return session.lock(folder + "/lock", Milliseconds(5000)).map_error([](const Error& error) {
        return error.kind == ErrorKind::conflict
                   ? error.in("another backup or restore is under way")
                   : error;
    });
}

} // namespace

std::string to_text(const Manifest& manifest) {
    std::string text = fmt::format("{} 1\nmade {} {}\n", heading, manifest.cluster, manifest.time);
    for (const auto& [name, digest] : manifest.files) {
        text += fmt::format("file {} {}\n", name, digest);
    }
    for (const Manifest::Disk& disk : manifest.disks) {
        text += fmt::format("disk {} {}\n{}\n", disk.name, disk.bytes, join(disk.digests, "\n"));
    }
    return text + last_line_for(text);
}

Result<Manifest> parse_manifest(std::string_view text) {
    const auto first = split(text.substr(0, text.find('\n')));
    const bool recognized = !first.empty() && first.front() == heading;
    if (recognized && first.size() > 1) {
        TRY(check_format_version(first[1], "the manifest"));
    }
    const std::string_view body = text.substr(0, text.rfind("\nend ") + 1);
    const auto all = lines(body);
    Manifest manifest;
    const bool whole = text.substr(body.size()) == last_line_for(body) && !all.empty() &&
                       recognized &&
                       std::all_of(all.begin() + 1, all.end(),
                                   [&](auto line) { return take_line(manifest, line); }) &&
                       !manifest.disks.empty() &&
                       std::ranges::all_of(manifest.disks, [](const Manifest::Disk& disk) {
                           return std::ssize(disk.digests) == Image{disk.name, disk.bytes}.blocks();
                       });
    if (!whole) {
        return fail(ErrorKind::protocol, "the manifest is damaged");
    }
    return manifest;
}

std::string describe_blocks(const Manifest& manifest, const std::set<std::string>& digests) {
    const auto listed = [&](const std::string& digest) { return digests.contains(digest); };
    std::vector<std::string> parts;
    for (const Manifest::Disk& disk : manifest.disks) {
        const auto& all = disk.digests;
        for (auto at = std::ranges::find_if(all, listed); at != all.end();) {
            const auto end = std::find_if_not(at, all.end(), listed);
            parts.push_back(
                fmt::format("{} bytes {}-{}", disk.name, (at - all.begin()) * block_size,
                            std::min(disk.bytes, (end - all.begin()) * block_size) - 1));
            at = std::find_if(end, all.end(), listed);
        }
    }
    for (const auto& [name, digest] : manifest.files) {
        if (listed(digest)) {
            parts.push_back(name);
        }
    }
    return join(parts, ", ");
}

std::string Store::manifest_path(std::int64_t number) const {
    return fmt::format("{}/{:06}{}", folder_, number, suffix);
}

std::string Store::block_path(const std::string& digest) const {
    return fmt::format("{}/blocks/{:.2}/{}", folder_, digest, digest);
}

Result<std::string> Store::get(const std::string& path) {
    return session_.ask({"get", path}).map([](const auto& parts) { return join(parts, ""); });
}

Status Store::change(const deploy::Message& request) {
    return session_.ask(request).map([](const auto&) {});
}

Status Store::open_for(const std::string& cluster) {
    TRY(change({"folder", folder_}));
    TRY(lock(session_, folder_));
    const auto all = TRY(numbers());
    // A damaged manifest is no reason to go without new backups.
    const auto newest = all.empty() ? Manifest{cluster} : manifest(all.back());
    if (!newest && is_newer_format(newest.error())) {
        return fail(newest.error());
    }
    if (newest && newest->cluster != cluster) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} has backups of the cluster {}; use another directory", folder_,
                                newest->cluster));
    }
    return change({"folder", folder_ + "/blocks"});
}

Status Store::open_to_read() {
    Status locked = lock(session_, folder_);
    return !locked && locked.error().kind == ErrorKind::conflict ? locked : Status();
}

Result<std::vector<std::int64_t>> Store::numbers() {
    std::vector<std::int64_t> all;
    const auto names = TRY(session_.ask({"list", folder_}));
    for (const std::string& name : names) {
        const auto number = parse_integer(name.substr(0, name.find('.')), 1, largest_number);
        if (number && manifest_path(*number).ends_with("/" + name)) {
            all.push_back(*number);
        }
    }
    std::ranges::sort(all);
    return all;
}

Result<Manifest> Store::manifest(std::int64_t number) {
    const std::string text = TRY(get(manifest_path(number)));
    return parse_manifest(text).map_error(
        [&](const Error& error) { return error.in(manifest_path(number)); });
}

std::vector<Image> Store::images(const Manifest& manifest) {
    std::vector<Image> all;
    for (const Manifest::Disk& disk : manifest.disks) {
        const auto digest = [digests = std::make_shared<std::vector<std::string>>(disk.digests)](
                                std::int64_t block) {
            return digests->at(static_cast<std::size_t>(block));
        };
        all.push_back(
            {disk.name, disk.bytes, digest, [store = *this, digest](std::int64_t block) mutable {
                 return store.get(store.block_path(digest(block)));
             }});
    }
    return all;
}

Result<std::string> Store::read_block(const std::string& digest) {
    std::string bytes = TRY(get(block_path(digest)));
    if (digest_of(bytes) != digest) {
        return fail(ErrorKind::protocol, block_path(digest) + " is damaged");
    }
    return bytes;
}

Result<std::set<std::string>> Store::find_damaged(const Manifest& manifest) {
    std::set<std::string> damaged;
    for (const std::string& digest : digests_in(manifest)) {
        const auto bytes = read_block(digest);
        if (bytes) {
            continue;
        }
        if (bytes.error().kind == ErrorKind::permission || !session_.keep_alive()) {
            return fail(bytes.error());
        }
        damaged.insert(digest);
        if (bytes.error().kind == ErrorKind::protocol) {
            // This fails on a read-only medium, where no backup can reuse the block either.
            static_cast<void>(session_.execute(
                {"mv", "--", block_path(digest), block_path(digest) + ".damaged"}));
        }
    }
    return damaged;
}

Status Store::verify(const Manifest& manifest) {
    const auto damaged = TRY(find_damaged(manifest));
    if (damaged.empty()) {
        return {};
    }
    return fail(
        ErrorKind::protocol,
        fmt::format("{} is damaged or missing{}; this affects {}", block_path(*damaged.begin()),
                    damaged.size() > 1 ? fmt::format(", along with {} more", damaged.size() - 1)
                                       : "",
                    describe_blocks(manifest, damaged)));
}

/// With what a writer who was killed has left of one.
Result<std::set<std::string>> Store::stored_blocks() {
    std::set<std::string> all;
    const auto folders = TRY(session_.ask({"list", folder_ + "/blocks"}));
    for (const std::string& prefix : folders) {
        if (!is_hexadecimal(prefix, 2)) {
            continue;
        }
        const auto names =
            TRY(session_.ask({"list", fmt::format("{}/blocks/{}", folder_, prefix)}));
        for (const std::string& name : names) {
            if (name.starts_with(prefix) && is_hexadecimal(name.substr(0, name.rfind(".new")))) {
                all.insert(name);
            }
        }
    }
    return all;
}

Result<Store::Added> Store::add(const Contents& contents, bool full) {
    const auto older = TRY(numbers());
    auto stored = TRY(full ? std::set<std::string>() : stored_blocks());
    Added added{.number = older.empty() ? 1 : older.back() + 1};
    Manifest made{contents.cluster, contents.time};
    for (const Image& image : contents.images) {
        made.disks.push_back({image.name, image.bytes});
        added.bytes += image.bytes;
        for (std::int64_t block = 0; block < image.blocks(); ++block) {
            const std::string digest = TRY(image.digest(block));
            made.disks.back().digests.push_back(digest);
            if (stored.insert(digest).second) {
                std::string bytes = TRY(image.checked(block, digest));
                added.new_bytes += std::ssize(bytes);
                TRY(change({"put", block_path(digest), std::move(bytes)}));
            }
        }
    }
    for (const auto& [name, text] : contents.files) {
        made.files[name] = digest_of(text);
        TRY(change({"put", block_path(made.files[name]), text}));
    }
    TRY(change({"put", manifest_path(added.number), to_text(made)}));
    return manifest(added.number).map([&](const Manifest&) { return added; });
}

Status Store::prune(std::size_t keep) {
    const auto all = TRY(numbers());
    const std::size_t going = keep == 0 ? 0 : all.size() - std::min(keep, all.size());
    std::set<std::string> needed;
    for (std::size_t i = going; i < all.size(); ++i) {
        const Manifest kept = TRY(manifest(all[i]));
        needed.merge(digests_in(kept));
    }
    for (std::size_t i = 0; i < going; ++i) {
        if (const auto old = manifest(all[i]);
            !old && (is_newer_format(old.error()) || old.error().kind != ErrorKind::protocol)) {
            return fail(old.error());
        }
    }
    for (std::size_t i = 0; i < going; ++i) {
        TRY(change({"remove", manifest_path(all[i])}));
    }
    const auto stored = TRY(stored_blocks());
    for (const std::string& digest : stored) {
        if (!needed.contains(digest)) {
            TRY(change({"remove", block_path(digest)}));
        }
    }
    return {};
}

} // namespace twinsite::backup
