#include "lib/operations/provision/vm_media.hpp"

#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/domains.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/hardware.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <fstream>
#include <set>

namespace twinsite::operations {

namespace {

/// AppArmor and SELinux let QEMU read files there.
constexpr const char* iso_directory = "/var/lib/libvirt/images/";
constexpr std::string_view iso_prefix = "twinsite+cd-"; // no VM name makes a seed image match it
constexpr std::size_t sha256_digits = 64;
constexpr std::chrono::hours iso_read_timeout{1};
constexpr std::int64_t iso_chunk_bytes = std::int64_t{8} << 20;
constexpr std::int64_t iso_space_margin = std::int64_t{1} << 30;

std::int64_t iso_number(std::string_view big_endian) {
    std::int64_t value = 0;
    for (const char byte : big_endian) {
        value = value * 256 + static_cast<unsigned char>(byte);
    }
    return value;
}

/// The first volume descriptor is in sector 16.
Status check_iso_descriptor(const IsoImage& image) {
    constexpr std::streamoff sector = 2048;
    std::string descriptor(sector, '\0');
    std::ifstream file(image.source, std::ios::binary);
    if (!file) {
        return fail(error_from_errno(errno, "open"));
    }
    file.seekg(16 * sector).read(descriptor.data(), sector);
    const std::string_view fields = descriptor;
    if (fields.substr(1, 5) != "CD001" && fields.substr(1, 5) != "BEA01") {
        return fail(ErrorKind::invalid_config,
                    "it is not an ISO image; unpack it if it is compressed, or import a disk image "
                    "with \"twinsite vm add --image\"");
    }
    const std::int64_t stated =
        iso_number(fields.substr(84, 4)) * iso_number(fields.substr(130, 2));
    if (constexpr char primary = 1; fields.front() == primary && stated > image.bytes) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("it is truncated ({} of {} bytes); download or copy it again",
                                image.bytes, stated));
    }
    return {};
}

std::string iso_copy_path(const IsoImage& image) {
    const std::string prefix = fmt::format("{}{}-", iso_prefix, image.digest.substr(0, 16));
    std::string name = std::filesystem::path(image.source).filename();
    name = name.substr(name.starts_with(prefix) ? prefix.size() : 0, 100);
    std::ranges::replace_if(
        name, [](unsigned char c) { return c > 'z' || (std::isalnum(c) == 0 && c != '.'); }, '-');
    return iso_directory + prefix + name;
}

Result<IsoImage> read_iso_facts(Environment& env, const std::string& file) {
    IsoImage image;
    std::error_code error;
    image.source = std::filesystem::absolute(file, error);
    if (!std::filesystem::is_regular_file(image.source, error)) {
        return fail(ErrorKind::invalid_config,
                    error ? error.message() : "it is not a regular file");
    }
    image.bytes = static_cast<std::int64_t>(std::filesystem::file_size(image.source, error));
    TRY(check_iso_descriptor(image));
    const auto sum = TRY(env.commands.run({{"sha256sum", "--zero", image.source}, {}, {}},
                                          env.deadline(iso_read_timeout)));
    if (!sum.ok() || sum.out.size() < sha256_digits) {
        return fail(ErrorKind::invalid_config, sum.error_text());
    }
    image.digest = sum.out.substr(0, sha256_digits);
    image.path = iso_copy_path(image);
    return image;
}

Status check_iso_space(Environment& env, const std::string& host, std::int64_t bytes) {
    const auto words = split(TRY(
        env.remote.run_ok(host, {{"df", "--output=avail", "--block-size=1", iso_directory}, {}})));
    const std::int64_t free = TRY(parse_integer(words.empty() ? "" : words.back(), 0, INT64_MAX));
    const std::int64_t needed = bytes + std::min(bytes, iso_space_margin);
    if (free < needed) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} on {} has {} MiB free, but the ISO images need {} including a "
                                "margin; free some space there",
                                iso_directory, host, free >> 20, in_mib(needed)));
    }
    return {};
}

/// The file names of the copies that DOMAIN refers to.
std::set<std::string> copied_isos(const site::Xml& domain) {
    std::set<std::string> names;
    for (const site::HardwareItem& item : site::hardware_of({}, domain)) {
        if (const auto at = item.value.rfind(iso_prefix); at != std::string::npos) {
            names.insert(item.value.substr(at, item.value.find('"', at) - at));
        }
    }
    return names;
}

/// The copy gets its name only once it is complete and durable.
Status copy_iso(Environment& env, const IsoImage& image, const std::string& node) {
    Session host = TRY(env.remote.open_session(node));
    const std::string partial = fmt::format("{}.{:08x}", image.path, system_random());
    TRY(host.defer({"rm", "-f", partial}, std::chrono::minutes(10)));
    TRY(host.execute({"install", "--mode=0600", "/dev/null", partial}));
    std::ifstream file(image.source, std::ios::binary);
    std::string chunk;
    for (std::int64_t done = 0; done < image.bytes; done += std::ssize(chunk)) {
        chunk.resize(static_cast<std::size_t>(std::min(iso_chunk_bytes, image.bytes - done)));
        if (!file.read(chunk.data(), std::ssize(chunk))) {
            return fail(ErrorKind::internal, "cannot read " + one_line(image.source));
        }
        // A backlog of unwritten pages would delay Pacemaker's own writes.
        TRY(host.execute(
            {"dd", "bs=1M", "oflag=append", "conv=notrunc,fsync", "status=none", "of=" + partial},
            chunk));
        report_bytes(env, node, "copy", done + std::ssize(chunk), image.bytes);
    }
    if (!TRY(host.run({"sha256sum", partial}, {}, iso_read_timeout)).starts_with(image.digest)) {
        return fail(ErrorKind::conflict,
                    fmt::format("the copy on {} differs from {}; check that nothing is writing to "
                                "the image",
                                node, one_line(image.source)));
    }
    TRY(host.execute({"mv", "-fT", partial, image.path}));
    return host.execute({"sync", iso_directory});
}

} // namespace

Result<IsoImage> inspect_iso(Environment& env, const std::string& file) {
    return read_iso_facts(env, file).map_error(
        [&](const Error& error) { return error.in("cannot insert " + one_line(file)); });
}

void use_in_place(IsoImage& image, const site::Topology& topology,
                  const std::vector<std::string>& disks) {
    for (const std::string& disk : disks) {
        const site::Lun* lun = lun_of(topology, disk);
        if (lun == nullptr) {
            continue;
        }
        if (const auto file = site::image_on(*lun, image.source); !file.empty()) {
            image.path = site::image_path(*lun, file);
        }
    }
}

Result<Plan> plan_iso_copies(Environment& env, const site::Topology& topology,
                             const std::vector<IsoImage>& images) {
    Plan result;
    for (const site::Node& node : present_nodes(env, topology.nodes)) {
        std::int64_t bytes = 0;
        for (const IsoImage& image : images) {
            if (!node.compute || !image.path.starts_with(iso_directory) ||
                TRY(env.remote.run(node.name, {{"test", "-f", image.path}, {}})).ok()) {
                continue;
            }
            bytes += image.bytes;
            result.add(
                {.node = node.name,
                 .name = fmt::format("copy {} ({})", one_line(image.source), in_mib(image.bytes)),
                 .details = {fmt::format("{}$ write {}", node.name, image.path)},
                 .run = [&env, image, host = node.name] { return copy_iso(env, image, host); }});
        }
        TRY(bytes == 0 ? Status() : check_iso_space(env, node.name, bytes));
    }
    return result;
}

Result<Plan> plan_missing_iso_copies(Environment& env, const site::Topology& topology,
                                     const site::Xml& domain) {
    std::vector<IsoImage> images;
    for (const std::string& name : copied_isos(domain)) {
        const std::string path = iso_directory + name;
        for (const site::Node& node : topology.nodes) {
            if (node.compute && !TRY(env.remote.run(node.name, {{"test", "-f", path}, {}})).ok()) {
                images.push_back(TRY(inspect_iso(env, path)));
                break;
            }
        }
    }
    return images.empty() ? Plan() : plan_iso_copies(env, topology, images);
}

Status remove_unused_isos(Environment& env, const site::Topology& topology, const site::Xml& live) {
    VmDomains domains = read_vm_domains(topology);
    if (!domains.unreadable.empty()) {
        return fail(refusal_for(domains.unreadable.front()));
    }
    domains.readable.push_back({{}, live});
    std::set<std::string> used;
    for (const site::VmDomain& each : domains.readable) {
        used.merge(copied_isos(each.domain));
    }
    std::vector<std::string> argv{"find", iso_directory, "-maxdepth",
                                  "1",    "-name",       fmt::format("{}*", iso_prefix)};
    for (const std::string& name : used) {
        argv.insert(argv.end(), {"!", "-name", name});
    }
    argv.emplace_back("-delete");
    for (const site::Node& node : present_nodes(env, topology.nodes)) {
        if (node.compute) {
            TRY(env.remote.run_ok(node.name, {argv, {}}).map([](const std::string&) {}));
        }
    }
    return {};
}

} // namespace twinsite::operations
