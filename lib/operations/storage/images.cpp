
#include "lib/operations/storage/images.hpp"

#include "lib/operations/guest/commands.hpp"
#include "lib/operations/provision/vm_design.hpp"

#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/disks/space.hpp>
#include <twinsite/operations/json.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/domain.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

/// Outlasts a failover of the datastore and the grace period after it.
constexpr std::chrono::minutes datastore_timeout{2};
/// Left for the guests, which are paused when their datastore is full.
constexpr std::int64_t datastore_margin_percent = 2;

std::string path_of_image(const NamedDisk& image) {
    return site::image_path(*image.lun, image.file);
}

Result<std::string> ask_datastore(Environment& env, std::vector<std::string> argv) {
    return env.remote.run_ok(env.node, {std::move(argv), {}, datastore_timeout});
}

Status change_datastore(Environment& env, std::vector<std::string> argv) {
    return ask_datastore(env, std::move(argv)).map([](const std::string&) {});
}

/// It fails without a mount, so that nothing is written to the host's own file system.
Result<std::int64_t> usable_datastore_bytes(Environment& env, const site::Lun& lun) {
    const auto answer = ask_datastore(
        env, {"stat", "--file-system", "--format=%T %S %a %b", datastore::mount_point(lun.name)});
    const auto words = split(answer.value_or(""));
    if (words.size() != 4 || words[0] != "nfs") {
        return fail(ErrorKind::conflict,
                    fmt::format("datastore {} is not available on {}{}; run the command on a "
                                "compute node that has it mounted (see \"twinsite status\")",
                                lun.name, env.node,
                                answer ? "" : " (" + answer.error().message + ")"));
    }
    const std::int64_t block = TRY(parse_integer(words[1], 1, INT32_MAX));
    const std::int64_t available = TRY(parse_integer(words[2], 0, INT64_MAX / block));
    const std::int64_t total = TRY(parse_integer(words[3], 0, INT64_MAX / block));
    return available * block - total * block / 100 * datastore_margin_percent;
}

Status adopt_image(Environment& env, const NamedDisk& image) {
    TRY(change_datastore(env, {"chown", qemu_owner(env), path_of_image(image)}));
    return change_datastore(env, {"chmod", "go=", path_of_image(image)});
}

std::string image_checkpoint(const NamedDisk& image) {
    return "image " + name_of(image);
}

Status build_new_image(Environment& env, const NamedDisk& image, std::int64_t bytes,
                       const std::function<Status(const NamedDisk&)>& fill) {
    const NamedDisk draft{image.lun, image.volume, image.file + ".partial"};
    const std::vector<std::string> remove_draft{"rm", "-f", path_of_image(draft)};
    TRY(change_datastore(env, remove_draft)); // it may be another link to a finished image
    const auto build = [&]() -> Status {
        TRY(create_image(env, draft, bytes));
        TRY(fill ? fill(draft) : Status());
        TRY(env.checkpoint.save(image_checkpoint(image), "created"));
        // Unlike a rename, a link never replaces a file.
        Status linked =
            change_datastore(env, {"ln", "-T", path_of_image(draft), path_of_image(image)});
        TRY(linked ? Status() : env.checkpoint.save(image_checkpoint(image), ""));
        return linked;
    };
    const Status built = build();
    const Status removed = change_datastore(env, remove_draft);
    return built ? removed : built;
}

} // namespace

Status check_datastore_room(Environment& env, const NamedDisk& disk, std::int64_t bytes) {
    const std::int64_t usable = TRY(usable_datastore_bytes(env, *disk.lun));
    if (bytes > usable) {
        return fail(
            ErrorKind::conflict,
            fmt::format("datastore {0} lacks {1} of free space; run \"twinsite lun grow {0}\" "
                        "or delete unused files",
                        disk.lun->name, in_mib(bytes - usable)));
    }
    return bytes > 0 ? check_space(env, disk, bytes) : Status();
}

Result<std::optional<std::int64_t>> image_allocation(Environment& env, const NamedDisk& image) {
    TRY(usable_datastore_bytes(env, *image.lun).map([](std::int64_t) {}));
    const auto output = TRY(env.remote.run(
        env.node,
        {{"env", "LC_ALL=C", "stat", "--format=%b", path_of_image(image)}, {}, datastore_timeout}));
    if (output.ok()) {
        return std::optional(TRY(parse_integer(trim(output.out), 0, INT64_MAX / 512)) * 512);
    }
    if (output.err.find("No such file") == std::string::npos) {
        return fail(ErrorKind::unreachable, output.error_text());
    }
    return std::optional<std::int64_t>();
}

Result<std::int64_t> image_capacity(Environment& env, const NamedDisk& image,
                                    const std::string& format) {
    if (!TRY(image_allocation(env, image))) {
        return fail(ErrorKind::conflict, path_of_image(image) + " does not exist");
    }
    const std::string text = TRY(ask_datastore(
        env, {"qemu-img", "info", "-U", "--output=json", "-f", format, path_of_image(image)}));
    const Json info = try_parse_json<Json>(text);
    if (!info.contains("virtual-size") || !info["virtual-size"].is_number_integer()) {
        return fail(ErrorKind::protocol, "qemu-img reports no size for " + name_of(image));
    }
    return info["virtual-size"].get<std::int64_t>();
}

Step adoption_step(Environment& env, const NamedDisk& image, const std::string& format) {
    return {.node = env.node,
            .name = "make QEMU's user the owner of " + name_of(image),
            .run = [&env, lun = *image.lun, file = image.file, format] {
                const NamedDisk own{&lun, &lun.volumes.front(), file};
                return image_capacity(env, own, format).and_then([&](std::int64_t) {
                    return adopt_image(env, own);
                });
            }};
}

Status create_image(Environment& env, const NamedDisk& image, std::int64_t bytes,
                    const std::string& format) {
    TRY(usable_datastore_bytes(env, *image.lun).map([](std::int64_t) {}));
    const std::filesystem::path path = path_of_image(image);
    if (image.file.find('/') != std::string::npos) {
        TRY(change_datastore(env, {"mkdir", "-p", "-m", "755", path.parent_path()}));
    }
    TRY(change_datastore(env,
                         {"qemu-img", "create", "-q", "-f", format, path, std::to_string(bytes)}));
    return adopt_image(env, image);
}

Result<Plan> plan_new_image(Environment& env, const NamedDisk& image, std::int64_t bytes,
                            const std::function<Status(const NamedDisk&)>& fill) {
    Plan result;
    if (!TRY(image_allocation(env, image))) {
        TRY(check_datastore_room(env, image, 0));
        result.add(
            {.node = env.node,
             .name = fmt::format("create image {} of {}", name_of(image), in_mib(bytes)),
             .run = [&env, lun = *image.lun, file = image.file, bytes, fill] {
                 return build_new_image(env, {&lun, &lun.volumes.front(), file}, bytes, fill);
             }});
    } else if (env.checkpoint.get(image_checkpoint(image)).empty()) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} already exists and may hold data; delete it, or use it as it "
                                "is by specifying {} without an image or a size",
                                path_of_image(image), name_of(image)));
    }
    return result;
}

Result<Plan> plan_image_growth(Environment& env, const site::Topology& topology,
                               const NamedDisk& image, std::int64_t bytes) {
    const std::int64_t old = TRY(image_capacity(env, image));
    if (bytes < old) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} has {}, and cannot be shrunk", name_of(image), in_mib(old)));
    }
    if (bytes == old) {
        return Plan{{}, fmt::format("{} already has {}.", name_of(image), in_mib(old))};
    }
    std::string node = env.node;
    Session::Words argv{"qemu-img",           "resize", "-f", "qcow2", path_of_image(image),
                        std::to_string(bytes)};
    const Live live = TRY(read_cluster(env));
    for (const site::Vm& vm : topology.vms) {
        const site::Xml domain =
            TRY(vm.uses(*image.lun, *image.volume) ? read_domain(vm) : site::Xml());
        for (const site::DomainDisk& disk : site::domain_disks(topology, domain)) {
            if (disk.place != name_of(image)) {
                continue;
            }
            TRY(check_unmarked(live.cib, vm.name));
            if (const std::string host = TRY(host_of(live.state, vm.name)); !host.empty()) {
                node = host; // by path, because blockresize would also shrink another disk
                argv = DomainCommands(domain).resize_disk(path_of_image(image), bytes);
            }
        }
    }
    return Plan{{{.node = node,
                  .name = fmt::format("grow {} to {}", name_of(image), in_mib(bytes)),
                  .details = {fmt::format("{}$ {}", node, join(argv, " "))},
                  .run = [&env, node, argv] {
                      return env.remote.run_ok(node, {argv, {}, datastore_timeout})
                          .map([](const std::string&) {});
                  }}}};
}

Status delete_image(Environment& env, const NamedDisk& image) {
    TRY(usable_datastore_bytes(env, *image.lun).map([](std::int64_t) {}));
    return change_datastore(env, {"rm", "-f", "--", path_of_image(image)});
}

Status grow_file_system(Environment& env, const NamedDisk& datastore) {
    const Live live = TRY(read_cluster(env));
    const std::string node = TRY(promoted_on(live.state, *datastore.lun));
    env.reporter.activity(node, "grow the file system");
    return env.remote
        .run_ok(node, {{"resize2fs", datastore.volume->device}, {}, std::chrono::hours(1)})
        .map([](const std::string&) {});
}

} // namespace twinsite::operations
