#include "lib/operations/disks/image_files.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/operations/disks/guests.hpp>

#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>

namespace twinsite::operations {

namespace {

constexpr std::chrono::hours longest_export{24 * 7};

Status refuse_existing_file(const std::filesystem::path& path) {
    std::error_code reported_on_creation;
    return std::filesystem::exists(std::filesystem::symlink_status(path, reported_on_creation))
               ? fail(ErrorKind::conflict, path.string() + " already exists")
               : Status();
}

Status write_fully(int file, std::string_view bytes, const std::string& name) {
    while (!bytes.empty()) {
        const ssize_t written = ::write(file, bytes.data(), bytes.size());
        if (written < 0 && errno != EINTR) {
            return fail(error_from_errno(errno, name));
        }
        bytes.remove_prefix(written < 0 ? 0 : static_cast<std::size_t>(written));
    }
    return {};
}

Status stream_image(Environment& env, const backup::Image& image, int file, const std::string& name,
                    bool sparse) {
    for (std::int64_t block = 0; block < image.blocks(); ++block) {
        report_bytes(env, env.node, "export " + image.name,
                     block * backup::block_size + image.bytes_in(block), image.bytes);
        const std::string digest = TRY(image.digest ? image.digest(block) : "");
        if (!sparse || digest != backup::zero_block_digest()) {
            const std::string bytes =
                TRY(image.digest ? image.checked(block, digest) : image.read(block));
            TRY(write_fully(file, bytes, name));
        } else if (::lseek(file, backup::block_size, SEEK_CUR) < 0) {
            return fail(error_from_errno(errno, name));
        }
    }
    return sparse && ::ftruncate(file, image.bytes) != 0 ? fail(error_from_errno(errno, name))
                                                         : Status();
}

struct PartialFile {
    std::string path;
    FileDescriptor file{};
};

/// GUARD removes it, even if this process is killed.
Result<PartialFile> create_partial_file(Session& guard, const std::string& path) {
    PartialFile partial{std::filesystem::absolute(path).string() + ".partial-XXXXXX"};
    partial.file = FileDescriptor(::mkstemp(partial.path.data()));
    if (!partial.file.valid()) {
        return fail(error_from_errno(errno, path));
    }
    TRY(guard.defer({"rm", "-f", "--", partial.path}, longest_export));
    return partial;
}

Status export_text(const std::filesystem::path& path, const std::string& text) {
    if (read_file(path, text.size() + 1) == text) {
        return {};
    }
    TRY(refuse_existing_file(path));
    return replace_file(path, text, 0600);
}

/// For a new cluster, where no VM may start before its disks are restored, and nothing is to be
/// written to the original's backups.
Result<std::string> topology_without_vms(std::string text) {
    using Path = std::array<std::string_view, 1>;
    for (const char* key : {"anti_affinity", "backup"}) {
        text = config::remove_member(text, Path{key}).value_or(text);
    }
    return config::set_member(text, Path{"vms"}, "{}");
}

Status export_saved_file(backup::Store& store, const std::string& name, const std::string& digest,
                         const std::filesystem::path& directory) {
    if (name.find('/') != std::string::npos) {
        return fail(ErrorKind::protocol, "invalid file name");
    }
    const std::string text = TRY(store.read_block(digest));
    TRY(export_text(directory / name, text));
    if (name != "topology.json") {
        return {};
    }
    const std::string reduced = TRY(topology_without_vms(text));
    return export_text(directory / "topology-without-vms.json", reduced);
}

} // namespace

bool names_a_file(const std::string& destination) {
    return destination == "-" || destination.starts_with('/') || destination.starts_with('.');
}

Status export_image(Environment& env, const backup::Image& image, const std::string& path) {
    if (path == "-") {
        return ::isatty(STDOUT_FILENO) == 1
                   ? bad_request("standard output is a terminal")
                   : stream_image(env, image, STDOUT_FILENO, "standard output", false);
    }
    TRY(refuse_existing_file(path));
    Session guard = TRY(env.remote.open_session(env.node));
    PartialFile partial = TRY(create_partial_file(guard, path));
    TRY(stream_image(env, image, partial.file.get(), path, true));
    if (path.ends_with(".qcow2")) {
        const std::string raw = partial.path;
        partial = TRY(create_partial_file(guard, path));
        TRY(guard.execute({"qemu-img", "convert", "-f", "raw", "-O", "qcow2", raw, partial.path},
                          {}, longest_export));
    }
    TRY(refuse_existing_file(path));
    if (::fsync(partial.file.get()) != 0 || std::rename(partial.path.c_str(), path.c_str()) != 0) {
        return fail(error_from_errno(errno, path));
    }
    return {};
}

Status export_configuration(backup::Store& store, const backup::Manifest& manifest,
                            const std::string& directory) {
    std::error_code error;
    std::filesystem::create_directories(directory, error);
    if (error) {
        return fail(error_from_errno(error.value(), directory));
    }
    Status all; // a damaged file does not cost the others
    for (const auto& [name, digest] : manifest.files) {
        const Status saved =
            export_saved_file(store, name, digest, std::filesystem::absolute(directory));
        if (!saved) {
            all = fail(saved.error().in((all ? "" : all.error().message + "; ") + printable(name)));
        }
    }
    return all;
}

} // namespace twinsite::operations
