#include <twinsite/backup/store.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>

namespace twinsite::backup {

namespace {

constexpr std::string_view heading = "twinsite-backup";
constexpr std::string_view suffix = ".manifest";
constexpr std::size_t digest_size = 64;
constexpr std::int64_t largest_number = std::int64_t{1} << 60;

bool is_hexadecimal(std::string_view text, std::size_t size = digest_size) {
    return text.size() == size && std::ranges::all_of(text, [](char c) {
               return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
           });
}

std::string last_line_for(std::string_view text) {
    return fmt::format("end {}\n", digest_of(text));
}

/// For each disk, its lines of the manifest's text.
using DigestLines = std::vector<std::vector<std::string_view>>;

bool take_line(Manifest& manifest, DigestLines& digests, std::string_view line) {
    if (is_hexadecimal(line) && !digests.empty()) {
        digests.back().push_back(line);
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
        digests.emplace_back();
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

Status lock(Session& session, const std::string& folder, bool shared) {
    const auto take = shared ? &Session::lock_shared : &Session::lock;
    return (session.*take)(folder + "/lock", Milliseconds(5000)).map_error([](const Error& error) {
        return error.kind == ErrorKind::conflict
                   ? error.in("another backup or restore is under way")
                   : error;
    });
}

Result<Manifest> parse_outline(std::string_view text, DigestLines& digests) {
    const auto first = split(text.substr(0, text.find('\n')));
    const bool recognized = !first.empty() && first.front() == heading;
    if (recognized && first.size() > 1) {
        TRY(check_format_version(first[1], "the manifest"));
    }
    const std::string_view body = text.substr(0, text.rfind("\nend ") + 1);
    const auto all = lines(body);
    Manifest manifest;
    const bool whole =
        text.substr(body.size()) == last_line_for(body) && !all.empty() && recognized &&
        std::all_of(all.begin() + 1, all.end(),
                    [&](auto line) { return take_line(manifest, digests, line); }) &&
        !manifest.disks.empty() &&
        std::ranges::equal(manifest.disks, digests, [](const auto& disk, const auto& own) {
            return std::ssize(own) == Image{disk.name, disk.bytes}.blocks();
        });
    if (!whole) {
        return fail(ErrorKind::protocol, "the manifest is damaged");
    }
    return manifest;
}

std::string manifest_header(const Manifest& manifest) {
    std::string text = fmt::format("{} 1\nmade {} {}\n", heading, manifest.cluster, manifest.time);
    for (const auto& [name, digest] : manifest.files) {
        text += fmt::format("file {} {}\n", name, digest);
    }
    return text;
}

} // namespace

std::string to_text(const Manifest& manifest) {
    std::string text = manifest_header(manifest);
    for (const Manifest::Disk& disk : manifest.disks) {
        text += fmt::format("disk {} {}\n{}\n", disk.name, disk.bytes, join(disk.digests, "\n"));
    }
    return text + last_line_for(text);
}

Result<Manifest> parse_manifest(std::string_view text) {
    DigestLines digests;
    Manifest manifest = TRY(parse_outline(text, digests));
    for (std::size_t i = 0; i < digests.size(); ++i) {
        manifest.disks[i].digests = {digests[i].begin(), digests[i].end()};
    }
    return manifest;
}

std::string block_file(const std::string& directory, const std::string& digest) {
    return fmt::format("{}/blocks/{:.2}/{}", directory, digest, digest);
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
    return block_file(folder_, digest);
}

Result<std::string> Store::get(const std::string& path) {
    return session_.ask({"get", path}).map([](deploy::Message parts) {
        return parts.empty() ? "" : std::move(parts.front());
    });
}

Status Store::put(const std::string& path, std::string bytes) {
    deploy::Message request{"put", path};
    request.push_back(std::move(bytes));
    return change(request);
}

Status Store::write_block(const std::string& digest, std::string bytes) {
    return put(block_path(digest), std::move(bytes));
}

Status Store::change(const deploy::Message& request) {
    return session_.ask(request).map([](const auto&) {});
}

Status Store::open_to_write() {
    TRY(change({"folder", folder_}));
    TRY(lock(session_, folder_, false));
    return change({"folder", folder_ + "/blocks"});
}

Status Store::open_for(const std::string& cluster) {
    TRY(open_to_write());
    const auto all = TRY(numbers());
    // A damaged manifest is no reason to go without new backups.
    const auto newest = all.empty() ? StoredBackup{{cluster}} : load(all.back());
    if (!newest && is_newer_format(newest.error())) {
        return fail(newest.error());
    }
    if (newest && newest->outline.cluster != cluster) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} has backups of the cluster {}; use another directory", folder_,
                                newest->outline.cluster));
    }
    return {};
}

Status Store::open_to_read() {
    Status locked = lock(session_, folder_, true);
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

Result<StoredBackup> Store::load(std::int64_t number) {
    const auto parsed = std::make_shared<std::pair<std::string, DigestLines>>();
    parsed->first = TRY(get(manifest_path(number)));
    auto outline = parse_outline(parsed->first, parsed->second);
    if (!outline) {
        return fail(outline.error().in(manifest_path(number)));
    }
    StoredBackup backup{*std::move(outline)};
    for (const Manifest::Disk& disk : backup.outline.disks) {
        const auto digest = [parsed, index = backup.images.size()](std::int64_t block) {
            return std::string(parsed->second[index].at(static_cast<std::size_t>(block)));
        };
        backup.images.push_back(
            {disk.name, disk.bytes, digest, [store = *this, digest](std::int64_t block) mutable {
                 return store.get(store.block_path(digest(block)));
             }});
    }
    return backup;
}

Result<std::int64_t> Store::newest_time(const std::string& cluster) {
    const auto all = numbers();
    if (!all && all.error().kind != ErrorKind::not_found) {
        return fail(all.error());
    }
    if (!all || all->empty()) {
        return 0;
    }
    const std::string start = TRY(session_.run({"head", "-c", "512", manifest_path(all->back())}));
    const auto first = lines(start);
    Manifest header;
    DigestLines none;
    return first.size() > 2 && take_line(header, none, first[1]) && header.cluster == cluster
               ? header.time
               : 0;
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
    const auto all = digests_in(manifest);
    std::int64_t done = 0;
    for (const std::string& digest : all) {
        const auto bytes = read_block(digest);
        if (progress_) {
            progress_(++done, std::ssize(all));
        }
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

Status Store::for_each_block(const std::function<Status(const std::string&)>& visit) {
    const auto folders = TRY(session_.ask({"list", folder_ + "/blocks"}));
    for (const std::string& prefix : folders) {
        if (!is_hexadecimal(prefix, 2)) {
            continue;
        }
        const auto names =
            TRY(session_.ask({"list", fmt::format("{}/blocks/{}", folder_, prefix)}));
        for (const std::string& name : names) {
            if (name.starts_with(prefix) && is_hexadecimal(name.substr(0, name.rfind(".new")))) {
                TRY(visit(name));
            }
        }
    }
    return {};
}

Result<Store::Added> Store::add(const Contents& contents, bool full) {
    const auto older = TRY(numbers());
    std::set<std::string> stored;
    TRY(full ? Status() : for_each_block([&](const std::string& digest) {
        stored.insert(digest);
        return Status();
    }));
    Added added{.number = older.empty() ? 1 : older.back() + 1};
    Manifest header{contents.cluster, contents.time};
    for (const auto& [name, text] : contents.files) {
        header.files[name] = digest_of(text);
        TRY(write_block(header.files[name], text));
    }
    std::string text = manifest_header(header);
    for (const Image& image : contents.images) {
        text += fmt::format("disk {} {}\n", image.name, image.bytes);
        text.reserve(text.size() +
                     static_cast<std::size_t>(image.blocks() + 2) * (digest_size + 1));
        added.bytes += image.bytes;
        for (std::int64_t block = 0; block < image.blocks(); ++block) {
            const std::string digest = TRY(image.digest(block));
            text.append(digest).push_back('\n');
            if (stored.insert(digest).second) {
                std::string bytes = TRY(image.checked(block, digest));
                added.new_bytes += std::ssize(bytes);
                TRY(write_block(digest, std::move(bytes)));
            }
        }
    }
    stored.clear();
    text += last_line_for(text);
    TRY(put(manifest_path(added.number), std::move(text)));
    return load(added.number).map([&](const StoredBackup&) { return added; });
}

Status Store::prune(std::size_t keep) {
    return retain({.newest = static_cast<std::int64_t>(keep)});
}

Status Store::retain(const Retention& retention) {
    const auto all = TRY(numbers());
    const auto load_intact = [this](std::int64_t number) {
        return load(number).map_error([](Error error) {
            if (error.kind == ErrorKind::protocol && !is_newer_format(error)) {
                error.message += "; nothing is pruned until you repair or delete that file";
            }
            return error;
        });
    };
    std::vector<std::chrono::sys_days> dates(all.size());
    for (std::size_t i = 0; retention.by_calendar() && i < all.size(); ++i) {
        const std::int64_t time = TRY(load_intact(all[i])).outline.time;
        dates[i] += std::chrono::days((time + fmt::localtime(time).tm_gmtoff) / (24L * 3600));
    }
    const std::vector<bool> is_kept = kept_backups(dates, retention);
    std::vector<std::int64_t> going;
    std::set<std::string> needed;
    for (std::size_t i = 0; i < all.size(); ++i) {
        if (!is_kept[i]) {
            going.push_back(all[i]);
            continue;
        }
        const StoredBackup kept = TRY(load_intact(all[i]));
        needed.merge(digests_in(kept.outline));
        for (const Image& image : kept.images) {
            for (std::int64_t block = 0; block < image.blocks(); ++block) {
                needed.insert(TRY(image.digest(block)));
            }
        }
    }
    for (const std::int64_t number : going) {
        if (const auto old = load(number);
            !old && (is_newer_format(old.error()) || old.error().kind != ErrorKind::protocol)) {
            return fail(old.error());
        }
    }
    for (const std::int64_t number : going) {
        TRY(change({"remove", manifest_path(number)}));
    }
    return for_each_block([&](const std::string& digest) {
        return needed.contains(digest) ? Status() : change({"remove", block_path(digest)});
    });
}

} // namespace twinsite::backup
