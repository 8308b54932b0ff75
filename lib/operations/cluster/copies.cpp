#include "lib/operations/cluster/copies.hpp"

#include "lib/operations/core/records.hpp"

#include <twinsite/mirror/drbd.hpp>
#include <twinsite/mirror/memory.hpp>
#include <twinsite/mirror/run_state.hpp>
#include <twinsite/operations/cluster_requests.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr std::chrono::seconds copy_query_timeout{30};

site::CopyFacts copy_facts_of(const mirror::Observation& seen, const mirror::Memory& memory) {
    site::CopyFacts facts;
    facts.split_brain = memory.split_brain && !memory.split_brain->reconnected;
    facts.configured = seen.configured;
    if (seen.role != mirror::Role::unknown) {
        facts.own.promoted = seen.role == mirror::Role::primary;
    }
    facts.up_to_date =
        !seen.volumes.empty() &&
        std::all_of(seen.volumes.begin(), seen.volumes.end(), [](const mirror::Volume& volume) {
            return volume.disk == mirror::Disk::up_to_date ||
                   volume.disk == mirror::Disk::consistent;
        });
    facts.connected = !seen.peers.empty();
    for (const mirror::Peer& peer : seen.peers) {
        facts.connected = facts.connected && peer.connection == mirror::Connection::connected;
        facts.refuses_peer =
            facts.refuses_peer || peer.connection == mirror::Connection::stand_alone;
        for (const mirror::PeerVolume& volume : peer.volumes) {
            facts.own.written_kib = facts.own.written_kib.value_or(0) + volume.out_of_sync_kib;
        }
    }
    return facts;
}

Json describe_copy(Environment& env, const std::string& lun) {
    const auto seen = mirror::Drbd(lun, env.commands).observe(env.deadline(copy_query_timeout));
    if (!seen) {
        return {{"error", seen.error().message}};
    }
    // Without the record, the kernel's state still shows most of it.
    const auto memory =
        mirror::MemoryFile(env.path(mirror::memory_folder), env.path(mirror::run_folder), lun)
            .load()
            .value_or(mirror::Memory{});
    const site::CopyFacts facts = copy_facts_of(*seen, memory);
    return {{"configured", facts.configured},
            {"connected", facts.connected},
            {"standalone", facts.refuses_peer},
            {"split_brain", facts.split_brain},
            {"up_to_date", facts.up_to_date},
            {"detected", memory.split_brain ? memory.split_brain->detected : 0},
            {"written_kib", facts.own.written_kib ? Json(*facts.own.written_kib) : Json()},
            {"promoted", facts.own.promoted ? Json(*facts.own.promoted) : Json()}};
}

Result<site::CopyFacts> parse_copy(const Json& document, const std::string& lun) {
    try {
        const Json& json = document.at("luns").at(lun);
        if (json.contains("error")) {
            return fail(ErrorKind::unreachable, json.at("error"));
        }
        site::CopyFacts facts{json.at("configured"),
                              json.at("connected"),
                              json.at("standalone"),
                              json.at("split_brain"),
                              json.at("up_to_date"),
                              {},
                              {},
                              {}};
        facts.own.found_at = zoned_time(json.at("detected"));
        if (const Json& written = json.at("written_kib"); !written.is_null()) {
            facts.own.written_kib = written.get<std::uint64_t>();
        }
        if (const Json& promoted = json.at("promoted"); !promoted.is_null()) {
            facts.own.promoted = promoted.get<bool>();
        }
        return facts;
    } catch (const Json::exception&) {
        return fail(ErrorKind::protocol, "its response is invalid");
    }
}

} // namespace

std::string zoned_time(std::int64_t at) {
    return at == 0 ? "" : fmt::format("{:%Y-%m-%d %H:%M:%S %Z}", fmt::localtime(at));
}

Json describe_copies(Environment& env, const std::vector<std::string>& luns) {
    Json json{{"version", 1}};
    for (const std::string& lun : luns) {
        json["luns"][lun] = describe_copy(env, lun);
    }
    return json;
}

ObservedCopies observe_copies(Environment& env, const std::vector<std::string>& luns,
                              std::vector<std::string> nodes) {
    std::vector<std::string> words{"copies"};
    words.insert(words.end(), luns.begin(), luns.end());
    const bool local = std::erase(nodes, env.node) > 0;
    auto documents = query_nodes(env, nodes, words, copy_query_timeout);
    if (local) {
        documents.emplace(env.node, describe_copies(env, luns));
    }
    ObservedCopies copies;
    for (const auto& [node, document] : documents) {
        for (const std::string& lun : luns) {
            copies[lun].emplace(node,
                                document ? parse_copy(*document, lun) : fail(document.error()));
        }
    }
    return copies;
}

} // namespace twinsite::operations
