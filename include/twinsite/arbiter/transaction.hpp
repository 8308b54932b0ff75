// The changes that twinsite makes at the witness. Each is one transaction: it happens as a whole,
// and only if its conditions hold at that moment. These conditions are what keeps two sites from
// writing one LUN apart from each other (docs/admin/isolation.md).
#pragma once

#include <twinsite/arbiter/witness_state.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::arbiter {

struct Condition {
    std::string key;
    std::int64_t revision = 0;          ///< of its last change; 0: there is no such key
    std::optional<std::string> value{}; ///< counts instead of the revision

    friend bool operator==(const Condition&, const Condition&) = default;
};

struct Change {
    std::string key;
    std::optional<std::string> value{}; ///< none: the key is deleted
    bool leased = false;                ///< it goes with the lease of who wrote it
    bool prefix = false;                ///< deletes every key that begins with KEY

    friend bool operator==(const Change&, const Change&) = default;
};

struct Transaction {
    std::vector<Condition> when;
    std::vector<Change> then;
};

/// HOST is here. Refused where it was condemned or proven dead: this start of it has to end itself,
/// a later one comes with return_to_life().
Transaction renew(const std::string& host, const Presence& presence);
/// Whether that stands as it was written. Changes nothing: the witness keeps every change it ever
/// saw until somebody compacts it, and one a second would fill it in some weeks.
Transaction still_there(const std::string& host, const Presence& presence);
bool must_end(const WitnessState& seen, const std::string& host, const std::string& boot);
Transaction return_to_life(const WitnessState& seen, const std::string& host,
                           const Presence& presence);

/// HOST, running as BOOT, self-fences without quorum. Refused after any withdrawal that is not in
/// SEEN, so that a delayed request cannot undo one.
Transaction publish_armed(const WitnessState& seen, const std::string& host,
                          const std::string& boot);
/// Refused if others already rely on the end of HOST. MARK has never been used before.
Transaction withdraw_armed(const std::string& host, const std::string& mark);

/// The witness is new: MARK tells what it remembers from what an earlier one did.
Transaction begin_memory(const std::string& mark);

/// Only HOSTS of SITE go on; BEFORE is what they have seen there.
Transaction take_lead(const std::string& site, const Names& hosts, const Lead& before);

/// Who asks for a LUN, and by which right.
struct Asker {
    std::string host;
    std::string site;
    Lead lead; ///< of its site, as it was when its membership was decided
};

/// Its promoted copy goes on without the other one. Nothing when the other site has done so. A solo
/// of the own site is written anew, so that an end_solo() under way since before comes too late.
std::optional<Transaction> go_solo(const WitnessState& seen, const std::string& lun,
                                   const Asker& asker);
/// As go_solo(), for a copy that is to be promoted: PEER, which had it promoted, is proven dead.
std::optional<Transaction> take_over(const WitnessState& seen, const std::string& lun,
                                     const Asker& asker, const std::string& peer);
/// As take_over(), also where the other site wrote alone: that is lost.
std::optional<Transaction> seize(const WitnessState& seen, const std::string& lun,
                                 const Asker& asker, const std::string& peer);
/// Both copies are the same again, and were so at a moment after SOLO was read.
Transaction end_solo(const std::string& lun, const Solo& solo);

/// TARGET ends itself if it still can; SEEN is what allowed it.
Transaction condemn(const WitnessState& seen, const Hosts& hosts, const std::string& target);
/// TARGET is proven dead: by its outlets, or by time.
Transaction record_death(const WitnessState& seen, const std::string& target, bool by_time);

/// HOSTS are proven dead by time, although nobody has fenced them. They may only have stopped
/// their cluster services, so this record does not make them self-fence when they return.
Transaction record_absence(const WitnessState& seen, const Names& hosts);
/// The same record, written by a HOST that has stopped all resources.
Transaction record_departure(const std::string& host, const std::string& boot);
/// HOSTS have been members since their deaths were recorded.
Transaction revoke_deaths(const Names& hosts);
/// The member TARGET, which is running as BOOT, has to self-fence.
Transaction evict(const std::string& target, const std::string& boot);

/// Refused unless the counter of HOST is still as in SEEN.
Transaction set_counter(const WitnessState& seen, const std::string& host, std::int64_t value);
/// SEEN is outdated: the witness starts over with the memory MARK.
Transaction forget(const WitnessState& seen, const std::string& mark);

} // namespace twinsite::arbiter
