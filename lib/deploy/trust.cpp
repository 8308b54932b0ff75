#include <twinsite/base/text.hpp>
#include <twinsite/deploy/trust.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace twinsite::deploy {

namespace {

constexpr std::string_view trust_comment = "twinsite-node:";
constexpr std::array host_key_files{"/etc/ssh/ssh_host_ed25519_key.pub",
                                    "/etc/ssh/ssh_host_ecdsa_key.pub",
                                    "/etc/ssh/ssh_host_rsa_key.pub"};

std::string ssh_file_of(const SshSetup& setup, const std::string& path) {
    const auto found = setup.files.find(path);
    return found == setup.files.end() ? "" : found->second;
}

/// "" if LINE is not twinsite's.
std::string node_of_line(std::string_view line) {
    const auto words = split(line);
    return words.size() > 3 && words.back().starts_with(trust_comment)
               ? words.back().substr(trust_comment.size())
               : "";
}

/// The type and the key, without anything that could act as an option or as another line.
std::string bare_key(const std::string& public_file) {
    const auto words = split(public_file);
    const auto is_plain = [](const std::string& word) {
        return std::ranges::all_of(word, [](unsigned char each) {
            return std::isalnum(each) != 0 ||
                   std::string_view("+/=-").find(static_cast<char>(each)) != std::string_view::npos;
        });
    };
    return words.size() >= 2 && is_plain(words[0]) && is_plain(words[1]) ? words[0] + " " + words[1]
                                                                         : "";
}

/// The floating addresses of LUNs move between nodes, and are never the source of a connection.
std::set<std::string> source_addresses(const site::Topology& topology, const site::Node& node,
                                       const SshSetup& setup) {
    std::set<std::string> all;
    for (const std::string& address : setup.addresses) {
        all.insert(address.substr(0, address.find('/')));
    }
    for (const site::Lun& lun : topology.luns) {
        all.erase(lun.address.ip);
        all.erase(lun.second_address.ip);
    }
    const auto configured = node.addresses();
    all.insert(configured.begin(), configured.end());
    std::erase_if(all, [](const std::string& address) {
        return address.empty() ||
               address.find_first_not_of("0123456789abcdefABCDEF.:") != std::string::npos;
    });
    return all;
}

std::string authorization_line(const site::Topology& topology, const site::Node& node,
                               const SshSetup& setup) {
    const std::string key = bare_key(ssh_file_of(setup, node_public_key_file));
    // The serial console of a VM needs a terminal.
    return key.empty() || node.remote
               ? ""
               : fmt::format("from=\"{}\",restrict,pty {} {}{}\n",
                             fmt::join(source_addresses(topology, node, setup), ","), key,
                             trust_comment, node.name);
}

std::string host_key_lines(const site::Node& node, const SshSetup& setup) {
    std::string text;
    for (const char* file : host_key_files) {
        if (const std::string key = bare_key(ssh_file_of(setup, file)); !key.empty()) {
            text += fmt::format("{0} {1} {2}{0}\n", node.name, key, trust_comment);
        }
    }
    return text;
}

/// Those of NODE, or with "" those that are not twinsite's.
std::string lines_of_node(const std::string& text, const std::string& node) {
    std::string selected;
    for (std::size_t start = 0; start < text.size();) {
        const std::size_t end = std::min(text.find('\n', start), text.size());
        if (const std::string line = text.substr(start, end - start); node_of_line(line) == node) {
            selected += line + "\n";
        }
        start = end + 1;
    }
    return selected;
}

} // namespace

std::vector<std::string> ssh_setup_files() {
    std::vector<std::string> paths{node_public_key_file, authorized_keys_file, known_hosts_file};
    paths.insert(paths.end(), host_key_files.begin(), host_key_files.end());
    return paths;
}

std::map<std::string, std::vector<NodeFile>>
trust_files(const site::Topology& topology, const std::map<std::string, SshSetup>& nodes,
            const std::string& self) {
    std::map<std::string, std::string> wanted{{authorized_keys_file, ""}, {known_hosts_file, ""}};
    for (const site::Node& node :
         topology.policy.ssh_trust ? topology.nodes : std::vector<site::Node>()) {
        if (const auto setup = nodes.find(node.name); setup != nodes.end()) {
            wanted[authorized_keys_file] += authorization_line(topology, node, setup->second);
            wanted[known_hosts_file] += host_key_lines(node, setup->second);
        } else if (nodes.contains(self)) {
            for (auto& [path, text] : wanted) {
                text += lines_of_node(ssh_file_of(nodes.at(self), path), node.name);
            }
        }
    }
    std::map<std::string, std::vector<NodeFile>> files;
    for (const auto& [name, setup] : nodes) {
        for (const auto& [path, ours] : wanted) {
            const std::string old = ssh_file_of(setup, path);
            const std::string foreign = lines_of_node(old, "");
            // The order of the lines does not matter, and ssh appends its own.
            const auto have = split(old, "\n");
            const auto want = split(foreign + ours, "\n");
            if (std::set(have.begin(), have.end()) != std::set(want.begin(), want.end())) {
                files[name].push_back({path, foreign + ours, 0600, {}, Origin::copied});
            }
        }
    }
    return files;
}

} // namespace twinsite::deploy
