// What a host's sensors mean, and how slowly that is believed. Pure.
#pragma once

#include <twinsite/base/deadline.hpp>

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::daemon {

/// Pacemaker's words. Yellow wants a look; red wants the host emptied.
enum class Level { green, yellow, red };
[[nodiscard]] std::string_view to_string(Level level);

struct Symptom {
    Level level = Level::green;
    std::string reason{}; ///< without counts: each change of it has Pacemaker plan anew

    friend bool operator==(const Symptom&, const Symptom&) = default;
};
/// By part: cooling, disks, memory, network, power, pressure. One that is not known is missing.
using Symptoms = std::map<std::string, Symptom>;

/// Of all parts together.
[[nodiscard]] Symptom worst_of(const Symptoms& symptoms);

struct DiskReading {
    std::string name;
    bool failing = false; ///< by its own judgement
    bool worn = false;    ///< sectors that cannot be read, or flash that is used up
    bool hot = false;
    std::string serial{};
    bool missing = false; ///< it no longer responds; the other members are its last reading
};

struct Alarm {
    enum class Kind { fan, temperature, supply };
    Kind kind = Kind::fan;
    std::string sensor;
    bool raised = false;
};

/// One look at all sensors. Counts are since the boot.
struct Reading {
    std::optional<std::vector<DiskReading>> disks{};
    bool has_ecc = false; ///< the counts of all memory controllers were read, and there are some
    std::uint64_t corrected_errors = 0;
    std::uint64_t uncorrected_errors = 0;
    std::uint64_t machine_checks = 0;
    std::vector<Alarm> alarms{};
    std::map<std::string, std::uint64_t> link_errors{}; ///< by interface
    std::optional<std::int64_t> stalled_percent{}; ///< all tasks waited for memory, last minute
    std::set<std::string> standby_disks{};
};

/// EARLIER is up to sixty readings old. Only alarms of WIRED sensors count: boards raise them for
/// good where nothing is plugged in.
[[nodiscard]] Symptoms diagnose(const Reading& now, const Reading& earlier,
                                const std::set<std::string>& wired);

/// A part gets worse when three of six readings say so, and better after a calm of HOLD. One that
/// turns red a second time stays so: it would move everything again and again.
class Health {
public:
    explicit Health(Milliseconds hold)
        : hold_(hold) {}

    void take(Reading reading, TimePoint now);
    [[nodiscard]] Symptoms shown() const;

    /// What has to outlast a restart; the calm begins anew then. Lines that make no sense are
    /// skipped.
    [[nodiscard]] std::string to_text() const;
    void restore(std::string_view text, TimePoint now);

private:
    struct Part {
        Symptom shown;
        unsigned times_red = 0;
        TimePoint calm_since{};
        std::deque<Level> recent;
        bool known = false; ///< at the last reading
    };
    void take(Part& part, const Symptom& seen, TimePoint now) const;
    void add_absent_disks(Reading& reading);

    Milliseconds hold_;
    std::deque<Reading> readings_;
    std::set<std::string> wired_;    ///< seen without an alarm once
    std::vector<DiskReading> disks_; ///< all that were seen and not replaced
    std::map<std::string, Part> parts_;
};

/// Whether a host of SITE may say red, while hosts of RED_SITES do: never those of two sites. Where
/// both turned red in the same moment, the site with the later name steps back.
[[nodiscard]] bool may_be_red(const std::string& site, const std::set<std::string>& red_sites);

} // namespace twinsite::daemon
