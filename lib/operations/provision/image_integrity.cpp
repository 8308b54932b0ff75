#include "lib/operations/provision/image_integrity.hpp"

#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <fstream>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr std::chrono::hours metadata_scan_timeout{1};
constexpr std::int64_t image_sector = 512;

struct ScannedImage {
    Environment& env;
    std::string path;
    std::string format;

    [[nodiscard]] Result<process::Output> run(std::vector<std::string> argv) const {
        argv.insert(argv.begin(), "qemu-img");
        argv.insert(argv.end(), {"--output=json", "-f", format, "--", path});
        return env.commands.run({std::move(argv), {}, {}}, env.deadline(metadata_scan_timeout));
    }
    [[nodiscard]] tl::unexpected<Error> damaged(const process::Output& output) const {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{} is truncated or damaged ({})", one_line(path),
                                one_line(output.err.substr(0, output.err.find('\n')), 300)));
    }
};

Status check_image_tables(const ScannedImage& image) {
    constexpr int only_leaks = 3;
    constexpr int no_checks_for_format = 63;
    const auto output = TRY(image.run({"check"}));
    const int code = output.exit_code;
    return code == 0 || code == only_leaks || code == no_checks_for_format ? Status()
                                                                           : image.damaged(output);
}

/// The file offset at which the data of this range of the virtual disk ends.
Result<std::int64_t> end_of_mapped_data(const ScannedImage& image, std::int64_t start,
                                        std::int64_t bytes) {
    const auto output = image.run(
        {"map", fmt::format("--start-offset={}", start), fmt::format("--max-length={}", bytes)});
    const std::int64_t half = bytes >> 21 << 20;
    if (!output && output.error().kind == ErrorKind::protocol && half > 0) { // too much output
        const std::int64_t first = TRY(end_of_mapped_data(image, start, half));
        return std::max(first, TRY(end_of_mapped_data(image, start + half, bytes - half)));
    }
    const Json map = try_parse_json<Json>(TRY(output).out);
    if (!output->ok() || !map.is_array()) {
        return image.damaged(*output);
    }
    std::int64_t end = 0;
    for (const Json& range : map) {
        if (range.value("depth", 0) == 0 && range.value("data", false) &&
            range.contains("offset")) {
            end = std::max(end, range.value("offset", std::int64_t{0}) +
                                    range.value("length", std::int64_t{0}));
        }
    }
    return end;
}

/// A raw image has no metadata but its partition table. 0 if it has none.
std::int64_t end_of_partitions(const std::string& path) {
    std::string head(34 * image_sector, '\0'); // the MBR, the GPT header and 128 entries
    std::ifstream(path, std::ios::binary).read(head.data(), std::ssize(head));
    const auto number = [&](std::size_t at, std::size_t bytes) {
        std::int64_t value = 0;
        while (bytes-- > 0) {
            value = value << 8 | static_cast<unsigned char>(head[at + bytes]);
        }
        return value;
    };
    if (number(510, 2) != 0xaa55) {
        return 0;
    }
    std::int64_t sectors = 0;
    bool has_gpt = false;
    for (std::size_t entry = 446; entry < 510; entry += 16) {
        if ((number(entry, 1) & 0x7f) != 0) {
            return 0; // not a boot flag, so this is code
        }
        if (const std::int64_t type = number(entry + 4, 1); type == 0xee) {
            has_gpt = head.compare(512, 8, "EFI PART") == 0;
        } else if (type != 0) {
            sectors = std::max(sectors, number(entry + 8, 4) + number(entry + 12, 4));
        }
    }
    if (has_gpt && number(584, 6) == 2 && number(596, 4) == 128) { // position and size of entries
        const auto count = static_cast<std::size_t>(std::min<std::int64_t>(number(592, 4), 128));
        for (std::size_t entry = 1024; entry < 1024 + count * 128; entry += 128) {
            sectors = std::max(sectors, number(entry, 6) == 0 ? 0 : number(entry + 40, 6) + 1);
        }
    }
    return sectors * image_sector;
}

Status check_image_file_size(Environment& env, const std::string& path, std::int64_t needed) {
    std::error_code not_a_file;
    auto bytes = static_cast<std::int64_t>(std::filesystem::file_size(path, not_a_file));
    if (not_a_file) { // a block device or a URL
        const ScannedImage raw{env, path, "raw"};
        const auto output = TRY(raw.run({"info"}));
        const Json info = try_parse_json<Json>(output.out);
        if (!info.is_object()) {
            return raw.damaged(output);
        }
        bytes = info.value("virtual-size", std::int64_t{0});
    }
    return bytes >= needed ? Status()
                           : fail(ErrorKind::invalid_config,
                                  fmt::format("{} is truncated ({} of at least {} bytes)",
                                              one_line(path), bytes, needed));
}

} // namespace

Status check_image_is_whole(Environment& env, const std::string& path, const Json& info) {
    const ScannedImage image{env, path, info.value("format", "")};
    if (image.format == "raw") {
        return check_image_file_size(env, path, end_of_partitions(path));
    }
    // A VMDK image can consist of several files, each with the next range of the disk.
    const Json whole{{"virtual-size", info.value("virtual-size", std::int64_t{0})}};
    const Json extents =
        info.value(Json::json_pointer("/format-specific/data/extents"), Json::array({whole}));
    TRY(check_image_tables(image));
    std::int64_t start = 0;
    for (const Json& extent : extents) {
        const auto bytes = extent.value("virtual-size", std::int64_t{0});
        const std::int64_t needed = TRY(end_of_mapped_data(image, start, bytes));
        TRY(check_image_file_size(env, extent.value("filename", path), needed));
        start += bytes;
    }
    return {};
}

} // namespace twinsite::operations
