// The image from which cloud-init's NoCloud data source configures a guest.
#include "lib/operations/provision/vm_design.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/input_text.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/cloud_init.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/process/command.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

/// Two such files fit into an image that can still be copied to the nodes.
constexpr std::size_t largest_seed_file = default_file_limit / 4;

/// A byte order mark would hide the header of a file from cloud-init.
Result<std::string> read_seed_file(const std::string& path) {
    std::string bytes = TRY(read_input(path, largest_seed_file));
    if (bytes.starts_with("\x1f\x8b")) { // gzip
        return bytes;
    }
    const auto text = utf8_text(bytes);
    return text ? Result<std::string>(std::string(*text)) : fail(text.error().in(one_line(path)));
}

Result<std::vector<std::string>> read_public_keys(const std::string& path) {
    const std::string text = TRY(read_seed_file(path));
    std::vector<std::string> keys;
    for (const std::string& line : split(text, "\r\n")) {
        if (!trim(line).empty() && !trim(line).starts_with('#')) {
            keys.push_back(one_line(trim(line), line.size()));
        }
    }
    // The key follows its type, and begins with the length of that name in base64.
    if (keys.empty() || std::ranges::any_of(keys, [](const std::string& key) {
            return key.find(" AAAA") == std::string::npos;
        })) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{} is not an OpenSSH public key; give --ssh-key a file such as "
                                "id_ed25519.pub",
                                one_line(path)));
    }
    return keys;
}

} // namespace

Result<std::string> make_seed_image(Environment& env, const CloudInitFiles& files,
                                    const std::string& host_name, const std::string& instance_id) {
    const auto warn = [&](const std::string& path, const std::string& problem) {
        if (!problem.empty()) {
            env.reporter.warning(fmt::format("warning: {}: {}", one_line(path), problem));
        }
    };
    // JSON is YAML. With the keys in the metadata, the user data need not be modified.
    nlohmann::ordered_json metadata{{"instance-id", instance_id}, {"local-hostname", host_name}};
    for (const std::string& path : files.ssh_keys) {
        const auto keys = TRY(read_public_keys(path));
        for (const std::string& key : keys) {
            warn(path, deploy::public_key_problem(key));
            metadata["public-keys"].push_back(key);
        }
    }
    std::map<std::string, std::string> contents{{"meta-data", metadata.dump(2) + "\n"},
                                                {"user-data", "#cloud-config\n{}\n"}};
    if (!files.user_data.empty()) {
        contents["user-data"] = TRY(read_seed_file(files.user_data));
        warn(files.user_data, deploy::user_data_problem(contents["user-data"]));
    }
    if (!files.network_config.empty()) {
        contents["network-config"] = TRY(read_seed_file(files.network_config));
        warn(files.network_config, deploy::network_config_problem(contents["network-config"]));
    }
    process::Command command{
        .argv = {"xorriso", "-as", "mkisofs", "-quiet", "-no-pad", "-J", "-R", "-V", "cidata"},
        .input = {},
        .environment = {}};
    const auto directory = env.path("/run/twinsite-seed." + deploy::random_hex(8));
    auto image = make_state_folder(directory).and_then([&]() -> Result<std::string> {
        for (const auto& [name, content] : contents) {
            TRY(replace_file(command.argv.emplace_back(directory / name), content, 0600));
        }
        return env.commands.run_ok(command, env.deadline(std::chrono::minutes(2)));
    });
    std::error_code harmless; // /run is emptied at the next boot
    std::filesystem::remove_all(directory, harmless);
    return image;
}

} // namespace twinsite::operations
