// DRBD's resource files: which device, disks, addresses and port a resource has, and its options.
#include "lib/site/importing/drbd_grammar.hpp"
#include "lib/site/importing/working.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::site::importing {

namespace {

void read_setting(const DrbdStatement& statement, DrbdVolume& volume) {
    const auto& words = statement.words;
    if (statement.is_section || words.size() < 2) {
        return;
    }
    if (words[0] == "device") {
        const auto minor = std::find(words.begin(), words.end(), "minor");
        volume.alias = words[1].starts_with('/') ? words[1] : "/dev/" + words[1];
        volume.device = minor != words.end() && minor + 1 != words.end()
                            ? "/dev/drbd" + *(minor + 1)
                            : volume.alias;
    } else if (words[0] == "disk") {
        volume.disk = words[1];
    } else if (words[0] == "meta-disk" || words[0] == "flexible-meta-disk") {
        volume.metadata = words[1];
    }
}

/// What a volume does not say itself stands further out.
void complete(DrbdVolume& volume, const DrbdVolume& outer) {
    volume.alias = volume.device.empty() ? outer.alias : volume.alias;
    volume.device = volume.device.empty() ? outer.device : volume.device;
    volume.disk = volume.disk.empty() ? outer.disk : volume.disk;
    volume.metadata = volume.metadata.empty() ? outer.metadata : volume.metadata;
}

/// What stands in a resource or in one of its hosts.
struct Scope {
    static constexpr std::int64_t no_number = -1;

    DrbdVolume all;
    std::map<std::int64_t, DrbdVolume> volumes;

    explicit Scope(const DrbdStatement& section) {
        for (const DrbdStatement& part : section.inside) {
            read_setting(part, all);
            if (part.is_section && part.word(0) == "volume") {
                DrbdVolume& volume =
                    volumes[parse_integer(part.word(1), 0, 65534).value_or(no_number)];
                for (const DrbdStatement& setting : part.inside) {
                    read_setting(setting, volume);
                }
            }
        }
    }

    [[nodiscard]] DrbdVolume volume(std::int64_t number) const {
        const auto found = volumes.find(number);
        return found == volumes.end() ? DrbdVolume{} : found->second;
    }
};

/// DRBD minds no blanks around colons and within brackets: "10.1.0.1 : 7000".
std::vector<std::string> without_blanks(std::span<const std::string> words) {
    std::string text = join(words, " ");
    for (auto blank = text.find(' '); blank != std::string::npos; blank = text.find(' ', blank)) {
        const bool inside = blank > 0 && blank + 1 < text.size() &&
                            (std::string_view(":[").find(text[blank - 1]) != std::string::npos ||
                             std::string_view(":]").find(text[blank + 1]) != std::string::npos);
        inside ? static_cast<void>(text.erase(blank, 1)) : static_cast<void>(++blank);
    }
    return split(text, " ");
}

/// "address ipv4 10.1.0.1:7000" and "address 10.1.0.1 port 7000", behind the word address.
void read_endpoint(std::span<const std::string> said, DrbdHost& host) {
    const std::vector<std::string> words = without_blanks(said);
    for (std::size_t i = 0; i < words.size(); ++i) {
        const std::string& word = words[i];
        if (word == "port" && i + 1 < words.size()) {
            host.port = parse_integer(words[++i], 1, 65535).value_or(0);
        } else if (word.find_first_of(".:") != std::string::npos) {
            const bool bracket = word.starts_with('[');
            const auto colon = bracket ? word.find("]:") : word.rfind(':');
            host.address = word.substr(bracket ? 1 : 0, colon - (bracket ? 1 : 0));
            if (bracket && host.address.ends_with(']')) { // without a port
                host.address.pop_back();
            }
            if (colon != std::string::npos) {
                host.port =
                    parse_integer(word.substr(colon + (bracket ? 2 : 1)), 1, 65535).value_or(0);
            }
        }
    }
}

class ResourceReader {
public:
    ResourceReader(const DrbdStatement& section, DrbdResource& resource)
        : section_(section)
        , resource_(resource)
        , scope_(section) {}

    void run() {
        read_options(section_, resource_.options);
        note_predecessor(section_);
        read_volumes(section_);
        name_others(section_);
        for (const DrbdStatement& part : section_.inside) {
            const std::string_view kind = part.word(0);
            if (part.is_section && kind == "on") {
                for (std::size_t i = 1; i < part.words.size(); ++i) {
                    host(part, part.words[i]);
                }
            } else if (part.is_section && kind == "floating") {
                host(part, "");
            } else if (part.is_section && kind == "stacked-on-top-of") {
                resource_.fault = "it is stacked on another DRBD resource";
            }
        }
        for (const DrbdStatement& part : section_.inside) {
            if (part.is_section && part.word(0).starts_with("connection")) { // or connection-mesh
                resource_.of_nine = true;
                if (is_between_copies(part)) {
                    read_options(part, resource_.options);
                }
                connection(part);
            }
        }
        judge();
    }

private:
    const DrbdStatement& section_;
    DrbdResource& resource_;
    Scope scope_;
    std::set<std::string> connected_; ///< hosts whose address a connection said

    /// A volume may have options of its own.
    void read_volumes(const DrbdStatement& section) {
        for (const DrbdStatement& part : section.inside) {
            if (part.is_section && part.word(0) == "volume") {
                read_options(part, resource_.options);
                note_predecessor(part);
            }
        }
    }

    void note_predecessor(const DrbdStatement& section) {
        Options own;
        read_options(section, own);
        const std::string& after = own["disk resync-after"];
        if (std::string name = after.substr(0, after.find('/'));
            !name.empty() && name != resource_.name) {
            resource_.follows.push_back(std::move(name));
        }
    }

    /// What a LUN has nothing for counts as an option that twinsite's file is silent about.
    void name_others(const DrbdStatement& section) {
        static const std::set<std::string_view> known{"address",
                                                      "connection",
                                                      "connection-mesh",
                                                      "device",
                                                      "disk",
                                                      "floating",
                                                      "handlers",
                                                      "flexible-meta-disk",
                                                      "host",
                                                      "meta-disk",
                                                      "net",
                                                      "node-id",
                                                      "on",
                                                      "options",
                                                      "protocol",
                                                      "proxy",
                                                      "skip",
                                                      "stacked-on-top-of",
                                                      "startup",
                                                      "syncer",
                                                      "volume"};
        for (const DrbdStatement& part : section.inside) {
            const bool version = part.word(0).starts_with("require-drbd-module-version");
            const bool of_host = part.word(0) == "proxy" && part.word(1) == "on";
            if (of_host || (!version && !part.words.empty() && !known.contains(part.word(0)))) {
                resource_.options.emplace(part.word(0), "");
            }
        }
    }

    void host(const DrbdStatement& section, const std::string& name) {
        read_volumes(section);
        name_others(section);
        const Scope own(section);
        std::set<std::int64_t> numbers;
        for (const Scope* scope : {&own, &std::as_const(scope_)}) {
            for (const auto& [number, volume] : scope->volumes) {
                numbers.insert(number);
            }
        }
        if (numbers.empty()) { // the short form means volume 0
            numbers.insert(0);
        }
        DrbdHost host;
        host.name = name;
        for (const std::int64_t number : numbers) {
            DrbdVolume volume = own.volume(number);
            complete(volume, own.all);
            complete(volume, scope_.volume(number));
            complete(volume, scope_.all);
            host.volumes.emplace(number, std::move(volume));
        }
        for (const DrbdStatement& part : section.inside) {
            if (part.word(0) == "address") {
                read_endpoint(std::span(part.words).subspan(1), host);
            } else if (part.word(0) == "node-id") {
                host.node_id = parse_integer(part.word(1), 0, 31).value_or(DrbdHost::no_id);
                resource_.of_nine = true;
            }
        }
        if (name.empty()) {
            read_endpoint(std::span(section.words).subspan(1), host);
        }
        resource_.hosts.push_back(std::move(host));
    }

    /// Not to a member without a copy: such a connection says nothing about the data.
    [[nodiscard]] bool is_between_copies(const DrbdStatement& section) const {
        return std::all_of(
            section.inside.begin(), section.inside.end(), [&](const DrbdStatement& part) {
                const bool names_host = part.word(0) == "host";
                return (part.word(0) != "path" || is_between_copies(part)) &&
                       std::none_of(resource_.hosts.begin(), resource_.hosts.end(),
                                    [&](const DrbdHost& host) {
                                        return names_host && same_host(host.name, part.word(1)) &&
                                               !host.has_copy();
                                    });
            });
    }

    /// "host NAME address ..." stands in a connection, or in one of its paths, and counts before
    /// what the host says of itself. Of several paths twinsite's file has the first.
    void connection(const DrbdStatement& section) {
        for (const DrbdStatement& part : section.inside) {
            if (part.is_section && part.word(0) == "path") {
                connection(part);
            } else if (part.word(0) == "host" && part.words.size() > 2) {
                for (DrbdHost& host : resource_.hosts) {
                    if (!same_host(host.name, part.word(1))) {
                        continue;
                    }
                    DrbdHost here = host;
                    read_endpoint(std::span(part.words).subspan(2), here);
                    if (connected_.insert(host.name).second) {
                        host = std::move(here);
                    } else if (here.address != host.address) {
                        resource_.options.emplace("path", "");
                    }
                }
            }
        }
    }

    /// Where twinsite's file would mean other data than this one.
    void judge() {
        for (const DrbdHost& host : resource_.hosts) {
            const auto& first = resource_.hosts.front().volumes;
            const bool alike = std::equal(
                host.volumes.begin(), host.volumes.end(), first.begin(), first.end(),
                [](const auto& one, const auto& other) { return one.first == other.first; });
            if (host.volumes.contains(Scope::no_number)) {
                resource_.fault = "one of its volumes has no number";
            } else if (!alike) {
                resource_.fault =
                    "its hosts have different volumes, but a LUN needs the same volumes on both";
            }
            for (const auto& [number, volume] : host.volumes) {
                judge(volume, alike ? first.at(number) : volume);
            }
        }
    }

    void judge(const DrbdVolume& volume, const DrbdVolume& on_first_host) {
        if (volume.device != on_first_host.device) {
            resource_.fault =
                "its device name differs between hosts, but a LUN needs the same name on both";
        } else if (volume.disk != "none" && !volume.metadata.empty() &&
                   volume.metadata != "internal") {
            resource_.fault = fmt::format(
                "it keeps its metadata on {}, but twinsite uses internal metadata: \"drbdadm "
                "adjust\" would detach the disk, and \"create-md\" would overwrite the end of it",
                printable(volume.metadata));
        }
    }
};

/// Files of several nodes may have been given; they should be alike.
void add(Working& work, DrbdResource resource) {
    const auto known =
        std::find_if(work.drbd.begin(), work.drbd.end(),
                     [&](const DrbdResource& each) { return each.name == resource.name; });
    if (known == work.drbd.end()) {
        work.drbd.push_back(std::move(resource));
    } else if (known->hosts != resource.hosts || known->options != resource.options) {
        work.not_known("--drbd",
                       fmt::format("the resource {} has two different definitions; using the first",
                                   printable(resource.name)),
                       "Remove the obsolete definition and import again.");
    }
}

/// DRBD 9 has numbered the copies for good, and twinsite numbers them by site. A topology's sites
/// have no order of their own, so they get the one that fits.
void sort_sites(Working& work) {
    auto& sites = work.topology.sites;
    bool straight = false;
    bool reversed = false;
    for (const DrbdResource& drbd : work.drbd) {
        for (const DrbdHost& host : drbd.hosts) {
            const Node* node = node_called(work.topology, host.name);
            if (node != nullptr && sites.size() == 2 && host.has_copy() &&
                host.node_id != DrbdHost::no_id) {
                const bool fits = host.node_id == (node->site == sites.front() ? 0 : 1);
                straight = straight || fits;
                reversed = reversed || !fits;
            }
        }
    }
    if (reversed && !straight) {
        std::swap(sites.front(), sites.back());
    }
}

std::size_t hosts_in(const DrbdStatement& resource) {
    std::size_t hosts = 0;
    for (const DrbdStatement& statement : resource.inside) {
        hosts += statement.word(0) == "on" ? statement.words.size() - 1 : 0;
        hosts += statement.word(0) == "floating" ? 1 : 0;
    }
    return hosts;
}

Status check_drbd_count(const ImportFile& file, std::size_t count, std::size_t most,
                        std::string_view what) {
    if (count > most) {
        return fail(ErrorKind::invalid_config, fmt::format("{}: more than {} {} are not supported",
                                                           printable(file.name, 200), most, what));
    }
    return {};
}

} // namespace

Status read_drbd_files(Working& work) {
    Options common;
    for (const ImportFile& file : work.sources.drbd) {
        const auto statements = TRY(parse_drbd(file));
        const bool by_linstor = to_lower(file.name).find("linstor") != std::string::npos ||
                                file.text.find("generated by linstor") != std::string::npos;
        for (const DrbdStatement& statement : statements) {
            if (!statement.is_section) {
                continue;
            }
            if (statement.word(0) == "common") {
                read_options(statement, common);
                TRY(check_drbd_count(file, common.size(), 256, "common options"));
            } else if (statement.word(0) == "resource" && statement.words.size() > 1) {
                DrbdResource resource;
                resource.name = statement.word(1);
                resource.by_linstor = by_linstor;
                TRY(check_drbd_count(file, hosts_in(statement), 64, "hosts in one resource"));
                ResourceReader(statement, resource).run();
                add(work, std::move(resource));
                TRY(check_drbd_count(file, work.drbd.size(), 4096, "resources"));
            }
        }
    }
    for (DrbdResource& resource : work.drbd) {
        resource.common = common;
    }
    sort_sites(work);
    for (const std::string& pattern : work.sources.missing_includes) {
        work.not_known("--drbd",
                       fmt::format("it includes {}, which matches no file on this host",
                                   printable(pattern, 200)),
                       "Pass that file with --drbd as well.");
    }
    return {};
}

} // namespace twinsite::site::importing
