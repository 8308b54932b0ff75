#include <twinsite/arbiter/transaction.hpp>

#include <nlohmann/json.hpp>

namespace twinsite::arbiter {

namespace {

using nlohmann::json;

std::string key(std::string_view kind, std::string_view name) {
    return std::string(kind) + "/" + std::string(name);
}

/// What stands there in SEEN, "" for nothing.
std::string value_in(const std::map<std::string, std::string, std::less<>>& seen,
                     std::string_view name) {
    const auto found = seen.find(name);
    return found == seen.end() ? std::string() : found->second;
}

Condition absent(std::string key) {
    return {.key = std::move(key)};
}

/// VALUE "" stands for a key that is not there.
Condition stands(std::string key, const std::string& value) {
    return value.empty() ? absent(std::move(key)) : Condition{std::move(key), 0, value};
}

/// Unlike stands(), tells an empty value from a missing key.
Condition unchanged(std::string_view kind,
                    const std::map<std::string, std::string, std::less<>>& seen,
                    const std::string& host) {
    return seen.contains(host) ? Condition{key(kind, host), 0, value_in(seen, host)}
                               : absent(key(kind, host));
}

std::string last_boot(const WitnessState& seen, const std::string& host) {
    const std::string boot = value_in(seen.boots, host);
    return boot.starts_with(absent_prefix) ? boot.substr(absent_prefix.size()) : boot;
}

void add_absence(Transaction& transaction, const std::string& host, const std::string& boot) {
    for (const char* kind : {"boot", "dead"}) {
        transaction.then.push_back({key(kind, host), std::string(absent_prefix) + boot});
    }
}

Change activity_of(const std::string& host, const Presence& presence) {
    if (!presence.activity.known) {
        return {key("active", host)};
    }
    const json report{{"boot", presence.boot},
                      {"ring", presence.ring},
                      {"settled", presence.activity.settled},
                      {"vms", presence.activity.vms},
                      {"luns", presence.activity.luns}};
    return {key("active", host), report.dump(-1, ' ', false, json::error_handler_t::replace), true};
}

std::string text_of(const Presence& presence) {
    return json{{"boot", presence.boot},
                {"ring", presence.ring},
                {"members", presence.members},
                {"quorate", presence.quorate}}
        .dump();
}

std::vector<Change> signs_of(const std::string& host, const Presence& presence) {
    return {{key("present", host), text_of(presence), true},
            {key("boot", host), presence.boot},
            activity_of(host, presence)};
}

/// The asker is alive, wanted by its site, and may have the LUN.
std::optional<Transaction> ask_for(const WitnessState& seen, const std::string& lun,
                                   const Asker& asker, bool also_of_other = false) {
    const auto solo = seen.solos.find(lun);
    if (solo != seen.solos.end() && solo->second.site != asker.site && !also_of_other) {
        return {};
    }
    const std::int64_t revision = solo == seen.solos.end() ? 0 : solo->second.revision;
    return Transaction{{{key("solo", lun), revision},
                        {key("lead", asker.site), asker.lead.revision},
                        stands(key("memory", "mark"), seen.memory),
                        absent(key("condemned", asker.host)),
                        absent(key("dead", asker.host))},
                       {{key("solo", lun), asker.site}}};
}

/// Only while PEER is proven dead, and has not started again.
std::optional<Transaction> of_a_dead(const WitnessState& seen, const std::string& peer,
                                     std::optional<Transaction> transaction) {
    if (!transaction || !seen.is_dead(peer)) {
        return {};
    }
    transaction->when.push_back(stands(key("boot", peer), value_in(seen.boots, peer)));
    transaction->when.push_back({key("dead", peer), 0, value_in(seen.dead, peer)});
    return transaction;
}

} // namespace

Transaction renew(const std::string& host, const Presence& presence) {
    return {{absent(key("condemned", host)), absent(key("dead", host))}, signs_of(host, presence)};
}

Transaction still_there(const std::string& host, const Presence& presence) {
    return {{absent(key("condemned", host)),
             absent(key("dead", host)),
             {key("present", host), 0, text_of(presence)},
             {key("boot", host), 0, presence.boot}},
            {}};
}

bool must_end(const WitnessState& seen, const std::string& host, const std::string& boot) {
    return value_in(seen.condemned, host) == boot || value_in(seen.dead, host) == boot;
}

Transaction return_to_life(const WitnessState& seen, const std::string& host,
                           const Presence& presence) {
    Transaction transaction{
        {unchanged("condemned", seen.condemned, host), unchanged("dead", seen.dead, host)},
        signs_of(host, presence)};
    transaction.then.push_back({key("condemned", host)});
    transaction.then.push_back({key("dead", host)});
    return transaction;
}

Transaction publish_armed(const WitnessState& seen, const std::string& host,
                          const std::string& boot) {
    return {{unchanged("armed", seen.armed, host), stands(key("memory", "mark"), seen.memory)},
            {{key("armed", host), boot}}};
}

Transaction withdraw_armed(const std::string& host, const std::string& mark) {
    return {{absent(key("condemned", host)), absent(key("dead", host))},
            {{key("armed", host), "withdrawn:" + mark}}};
}

Transaction begin_memory(const std::string& mark) {
    return {{absent(key("memory", "mark"))}, {{key("memory", "mark"), mark}}};
}

Transaction take_lead(const std::string& site, const Names& hosts, const Lead& before) {
    return {{{key("lead", site), before.revision}}, {{key("lead", site), json(hosts).dump()}}};
}

std::optional<Transaction> go_solo(const WitnessState& seen, const std::string& lun,
                                   const Asker& asker) {
    return ask_for(seen, lun, asker);
}

std::optional<Transaction> take_over(const WitnessState& seen, const std::string& lun,
                                     const Asker& asker, const std::string& peer) {
    return of_a_dead(seen, peer, ask_for(seen, lun, asker));
}

std::optional<Transaction> seize(const WitnessState& seen, const std::string& lun,
                                 const Asker& asker, const std::string& peer) {
    return of_a_dead(seen, peer, ask_for(seen, lun, asker, true));
}

Transaction end_solo(const std::string& lun, const Solo& solo) {
    return {{{key("solo", lun), solo.revision}}, {{key("solo", lun)}}};
}

Transaction condemn(const WitnessState& seen, const Hosts& hosts, const std::string& target) {
    const std::string site = hosts.site_of(target);
    const Lead lead = seen.lead(hosts, site);
    Transaction transaction{{{key("lead", site), lead.revision}},
                            {{key("condemned", target), last_boot(seen, target)}}};
    if (lead.hosts.contains(target)) {
        transaction.when.push_back(absent(key("present", target)));
    }
    return transaction;
}

Transaction record_death(const WitnessState& seen, const std::string& target, bool by_time) {
    const std::string boot = value_in(seen.boots, target);
    Transaction transaction{{stands(key("boot", target), boot)}, {{key("dead", target), boot}}};
    if (by_time) {
        transaction.when.push_back(absent(key("present", target)));
        transaction.when.push_back(unchanged("armed", seen.armed, target));
    }
    return transaction;
}

Transaction record_absence(const WitnessState& seen, const Names& hosts) {
    Transaction transaction;
    for (const std::string& host : hosts) {
        transaction.when.push_back(unchanged("boot", seen.boots, host));
        transaction.when.push_back(absent(key("present", host)));
        transaction.when.push_back(unchanged("armed", seen.armed, host));
        add_absence(transaction, host, last_boot(seen, host));
    }
    return transaction;
}

Transaction record_departure(const std::string& host, const std::string& boot) {
    Transaction transaction{{stands(key("boot", host), boot)},
                            {{key("present", host)}, {key("active", host)}}};
    add_absence(transaction, host, boot);
    return transaction;
}

Transaction revoke_deaths(const Names& hosts) {
    Transaction transaction;
    for (const std::string& host : hosts) {
        transaction.then.push_back({key("dead", host)});
    }
    return transaction;
}

Transaction evict(const std::string& target, const std::string& boot) {
    return {{stands(key("boot", target), boot)}, {{key("condemned", target), boot}}};
}

Transaction set_counter(const WitnessState& seen, const std::string& host, std::int64_t value) {
    Transaction transaction{{stands(key("memory", "mark"), seen.memory)},
                            {{key("counter", host), std::to_string(value)}}};
    if (const auto old = seen.counters.find(host); old != seen.counters.end() && old->second > 0) {
        transaction.when.push_back(stands(key("counter", host), std::to_string(old->second)));
    }
    return transaction;
}

Transaction forget(const WitnessState& seen, const std::string& mark) {
    Transaction transaction{{stands(key("memory", "mark"), seen.memory)},
                            {{key("memory", "mark"), mark}}};
    for (const char* kind : {"active", "armed", "condemned", "counter", "dead", "lead", "solo"}) {
        transaction.then.push_back({.key = key(kind, ""), .prefix = true});
    }
    return transaction;
}

} // namespace twinsite::arbiter
