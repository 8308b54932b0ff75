#include "lib/operations/vmware/source.hpp"

#include "lib/operations/provision/image_integrity.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/generations.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

namespace twinsite::operations {

namespace {

using SourcePath = std::filesystem::path;

constexpr std::size_t descriptor_limit = 16 * default_file_limit;
constexpr std::chrono::hours source_query_timeout{4}; // a compressed archive is read in full

tl::unexpected<Error> damaged_source(const std::string& problem) {
    return fail(ErrorKind::invalid_config,
                one_line(problem, 800) + "; copy or export the VM again");
}

std::string extension_of(const SourcePath& file) {
    return to_lower(file.extension().string());
}

/// PROBLEM describes a failure of the program.
Result<std::string> query_source(Environment& env, const std::vector<std::string>& argv,
                                 const std::string& problem) {
    auto output = TRY(
        env.commands.run({argv, {}, {{"LC_ALL", "C.UTF-8"}}}, env.deadline(source_query_timeout)));
    if (!output.ok()) {
        return damaged_source(
            fmt::format("{} ({})", problem, output.err.substr(0, output.err.find('\n', 1))));
    }
    return std::move(output.out);
}

struct VmdkFacts {
    std::int64_t bytes = 0;
    std::vector<SourcePath> files; ///< with its extents and the parents of a snapshot
};

Result<VmdkFacts> inspect_vmdk(Environment& env, const SourcePath& file) {
    const std::string problem = "the disk is damaged or unsupported";
    const std::string printed = TRY(query_source(
        env, {"qemu-img", "info", "--output=json", "--backing-chain", "-f", "vmdk", file},
        problem));
    const Json chain = try_parse_json<Json>(printed);
    if (!chain.is_array() || chain.empty()) {
        return fail(ErrorKind::protocol, "cannot parse the output of qemu-img info");
    }
    VmdkFacts facts{chain.front().value("virtual-size", std::int64_t{0}), {}};
    for (const Json& layer : chain) {
        const std::string name = layer.value("filename", "");
        facts.files.emplace_back(name);
        for (const Json& extent :
             layer.value(Json::json_pointer("/format-specific/data/extents"), Json::array())) {
            facts.files.emplace_back(extent.value("filename", ""));
        }
        if (const Status whole = check_image_is_whole(env, name, layer); !whole) {
            return whole.error().kind == ErrorKind::invalid_config
                       ? damaged_source(whole.error().message)
                       : fail(whole.error());
        }
    }
    return facts.bytes > 0 ? Result<VmdkFacts>(facts) : damaged_source(file.string() + " is empty");
}

/// A downloaded appliance must not make QEMU open other files or URLs.
Status check_self_contained(Environment& env, const std::string& file, const std::string& name) {
    std::string header(20, '\0'); // magic, version, flags, and a capacity unless extents follow
    std::ifstream(file, std::ios::binary).read(header.data(), std::ssize(header));
    if (header.starts_with("KDMV") && header.find_first_not_of('\0', 12) != std::string::npos) {
        const std::string info = TRY(query_source(
            env, {"qemu-img", "info", "--output=json", "-f", "vmdk", file}, name + " is damaged"));
        if (!try_parse_json<Json>(info).contains("backing-filename")) {
            return {};
        }
    }
    return damaged_source(name + " is not a VMDK disk, or refers to other files");
}

Status list_directory(VmwareSource& source, const SourcePath& subdirectory = {}) {
    std::error_code error;
    for (const auto& entry :
         std::filesystem::directory_iterator(source.path.parent_path() / subdirectory, error)) {
        std::error_code no_size;
        source.members[subdirectory / entry.path().filename()] =
            static_cast<std::int64_t>(entry.file_size(no_size));
    }
    return error ? fail(error_from_errno(error.value(), "cannot list its directory")) : Status();
}

Status open_vmx(Environment& env, VmwareSource& source) {
    source.machine = TRY(read_file(source.path, descriptor_limit).and_then(vmware::parse_vmx));
    TRY(list_directory(source));
    for (const auto& [name, size] : source.members) {
        if (name == source.path.filename().string() + ".lck" || name.ends_with(".vswp")) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} indicates that the VM is running; shut it down, or delete "
                                    "that file if the VM is already off",
                                    one_line(name)));
        }
    }
    for (vmware::Disk& disk : source.machine.disks) {
        disk.file = source.path.parent_path() / disk.file;
        if (std::error_code error; !std::filesystem::exists(disk.file, error)) {
            return fail(ErrorKind::not_found,
                        fmt::format("the disk {} is missing; copy it there, or correct its "
                                    "fileName in the VMX file",
                                    one_line(disk.file)));
        }
        const VmdkFacts facts = TRY(inspect_vmdk(env, disk.file));
        disk.bytes = facts.bytes;
        source.files.insert(source.files.end(), facts.files.begin(), facts.files.end());
    }
    return {};
}

/// Returns the text of the descriptor.
Result<std::string> open_archive(Environment& env, VmwareSource& source) {
    const std::string problem = "it is damaged, or not an OVA, OVF or VMX file";
    const std::string listing = TRY(query_source(
        env, {"tar", "--list", "--verbose", "--numeric-owner", "--file", source.path}, problem));
    std::vector<std::string> descriptors;
    for (const std::string_view line : lines(listing)) {
        std::istringstream fields{std::string(line)}; // MODE OWNER SIZE DATE TIME NAME
        std::string unused;
        std::string name;
        std::int64_t size = 0;
        std::getline(fields >> unused >> unused >> size >> unused >> unused >> std::ws, name);
        const SourcePath member = SourcePath(name).lexically_normal();
        if (line.find_first_of("-d") != 0 || member.is_absolute() ||
            member.string().starts_with("../")) {
            return damaged_source("the archive contains a link, a device or an outside path: " +
                                  name);
        }
        source.members[member] = size;
        if (extension_of(member) == ".ovf" && !member.filename().string().starts_with("._")) {
            descriptors.push_back(name);
            source.descriptor = member;
        }
    }
    if (descriptors.size() != 1) {
        return damaged_source(
            fmt::format("it contains {} OVF descriptors instead of one", descriptors.size()));
    }
    return query_source(env,
                        {"tar", "--extract", "--to-stdout", "--occurrence", "--no-wildcards",
                         "--file", source.path, "--", descriptors.front()},
                        problem);
}

/// The member that holds DISK, or its chunks NAME.000000000 and so on.
std::vector<std::string> members_of(const VmwareSource& source, const vmware::Disk& disk) {
    for (const std::string& file : {disk.file, vmware::unescaped(disk.file, '%')}) {
        const std::string name = (source.descriptor.parent_path() / file).lexically_normal();
        if (source.members.contains(name)) {
            return {name};
        }
        std::vector<std::string> chunks;
        while (source.members.contains(fmt::format("{}.{:09}", name, chunks.size()))) {
            chunks.push_back(fmt::format("{}.{:09}", name, chunks.size()));
        }
        if (!chunks.empty()) {
            return chunks;
        }
    }
    return {};
}

/// Only those below the descriptor's. One that cannot be listed leaves its disk missing.
void list_disk_directories(VmwareSource& source) {
    std::set<SourcePath> directories;
    for (const vmware::Disk& disk : source.machine.disks) {
        for (const std::string& file : {disk.file, vmware::unescaped(disk.file, '%')}) {
            directories.insert(SourcePath(file).lexically_normal().parent_path());
        }
    }
    for (const SourcePath& directory : directories) {
        if (!directory.empty() && directory.is_relative() && *directory.begin() != "..") {
            static_cast<void>(list_directory(source, directory));
        }
    }
}

Status open_package(Environment& env, VmwareSource& source) {
    const bool packed = source.kind == VmwareSource::Kind::ova;
    source.descriptor = source.path.filename();
    TRY(packed ? Status() : list_directory(source));
    const std::string text =
        TRY(packed ? open_archive(env, source) : read_file(source.path, descriptor_limit));
    const auto envelope = cluster::parse_xml(text);
    if (!envelope) {
        return damaged_source(envelope.error().in(source.descriptor.string()).message);
    }
    source.machine = TRY(vmware::parse_ovf(*envelope));
    if (!packed) {
        list_disk_directories(source);
    }
    for (const vmware::Disk& disk : source.machine.disks) {
        if (disk.file.empty()) {
            continue;
        }
        std::int64_t bytes = 0;
        for (const std::string& member : members_of(source, disk)) {
            bytes += source.members.at(member);
            if (!packed) {
                source.files.push_back(source.path.parent_path() / member);
            }
        }
        if (bytes <= 0) {
            return damaged_source(fmt::format("the disk {} is missing or empty", disk.file));
        }
        if (bytes < disk.file_bytes) {
            return damaged_source(
                fmt::format("{} is truncated ({} of {} bytes)", disk.file, bytes, disk.file_bytes));
        }
    }
    return {};
}

/// BASE: the directory with the members.
Status verify_manifest(Environment& env, const VmwareSource& source, const SourcePath& base,
                       const ImportWorkspace& workspace) {
    const auto manifest = std::ranges::find_if(source.members, [&](const auto& member) {
        const SourcePath name = member.first;
        return extension_of(name) == ".mf" && name.stem() == source.descriptor.stem();
    });
    if (manifest == source.members.end()) {
        env.reporter.warning("notice: there is no manifest (.mf), so no checksums are verified");
        return {};
    }
    const auto checksums = TRY(read_file(base / manifest->first).and_then(vmware::parse_manifest));
    for (const auto& [algorithm, file, digest] : checksums) {
        const SourcePath member = (source.descriptor.parent_path() / file).lexically_normal();
        if (!source.members.contains(member)) { // VMware also lists files that it did not export
            continue;
        }
        env.reporter.activity(env.node, "verify " + one_line(file));
        const std::string printed =
            TRY(workspace.run({algorithm + "sum", "--zero", base / member}));
        if (!printed.starts_with(digest + " ")) {
            return damaged_source(file + " does not match its checksum in the manifest");
        }
    }
    return {};
}

/// COPY: the file to create if the package has none that can be used directly.
Result<std::string> assemble_disk(const VmwareSource& source, const vmware::Disk& disk,
                                  const SourcePath& base, const std::string& copy,
                                  const ImportWorkspace& workspace) {
    std::vector<std::vector<std::string>> commands;
    if (disk.file.empty()) {
        commands.push_back({"qemu-img", "create", "-f", "vmdk", copy, std::to_string(disk.bytes)});
    } else if (const auto parts = members_of(source, disk); parts.size() == 1 && !disk.gzip) {
        return (base / parts.front()).string();
    } else {
        const std::string joined = disk.gzip ? copy + ".gz" : copy;
        for (const std::string& part : parts) {
            commands.push_back({"dd", "if=" + (base / part).string(), "of=" + joined, "bs=4M",
                                "oflag=append", "conv=notrunc", "status=none"});
        }
        if (disk.gzip) {
            commands.push_back({"gzip", "--decompress", joined});
        }
    }
    for (const auto& command : commands) {
        static_cast<void>(TRY(workspace.run(command)));
    }
    return copy;
}

} // namespace

std::string files_fingerprint(const std::vector<SourcePath>& files) {
    std::string text;
    for (const SourcePath& file : files) {
        std::error_code error;
        text += fmt::format("{} {} {}\n", file.string(), file_size(file, error),
                            last_write_time(file, error).time_since_epoch().count());
    }
    return deploy::content_digest(text);
}

Result<VmwareSource> open_vmware_source(Environment& env, const std::string& path) {
    std::error_code error;
    VmwareSource source{std::filesystem::absolute(path, error)};
    const std::string extension = extension_of(source.path);
    if (!is_regular_file(source.path, error) || extension == ".vmdk") {
        return fail(ErrorKind::invalid_config, (error ? error.message() + "; " : "") +
                                                   "specify an OVA, OVF or VMX file on this host");
    }
    using Kind = VmwareSource::Kind;
    const bool is_vmx = extension == ".vmx" || extension == ".vmtx";
    source.kind = is_vmx ? Kind::vmx : extension == ".ovf" ? Kind::ovf : Kind::ova;
    source.files = {source.path};
    TRY(is_vmx ? open_vmx(env, source) : open_package(env, source));
    if (source.machine.disks.empty()) {
        return fail(ErrorKind::invalid_config, "the VM has no disk; use \"twinsite vm add\"");
    }
    return source;
}

Result<std::vector<std::string>> stage_disks(Environment& env, const VmwareSource& source,
                                             const ImportWorkspace& workspace) {
    const auto& disks = source.machine.disks;
    std::vector<std::string> files(disks.size());
    if (source.kind == VmwareSource::Kind::vmx) {
        std::ranges::transform(disks, files.begin(), &vmware::Disk::file);
        return files;
    }
    SourcePath base = source.path.parent_path();
    if (source.kind == VmwareSource::Kind::ova) {
        base = workspace.staging() / "archive";
        TRY(make_state_folder(base));
        env.reporter.activity(env.node, "unpack the archive");
        static_cast<void>(TRY(workspace.run(
            {"tar", "--extract", "--no-same-owner", "--file", source.path, "--directory", base})));
    }
    TRY(verify_manifest(env, source, base, workspace));
    for (std::size_t i = 0; i < disks.size(); ++i) {
        files[i] =
            TRY(assemble_disk(source, disks[i], base,
                              workspace.staging() / fmt::format("disk{}.vmdk", i + 1), workspace));
        TRY(check_self_contained(env, files[i], disks[i].file));
        const VmdkFacts facts = TRY(inspect_vmdk(env, files[i]));
        if ((facts.bytes - 1) >> 20 > (disks[i].bytes - 1) >> 20) {
            return damaged_source(disks[i].file + " is larger than the OVF descriptor states");
        }
    }
    return files;
}

} // namespace twinsite::operations
