// What a rehearsal came to. Times are seconds since an event began. Pure.
#pragma once

#include "lab/rehearsal/comparison.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace twinsite::lab {

/// A stretch of one guest's life.
struct Span {
    /// The last two lie between the last write before it and the first one after.
    enum class Kind { writing, paused, moved, restarted };

    Kind kind = Kind::writing;
    double from = 0;
    double until = 0;
    std::string node;
    bool operator==(const Span&) const = default;
};
std::string_view name_of(Span::Kind kind);

/// Without gaps from FROM to UNTIL.
std::vector<Span> timeline(const GuestHistory& history, TimePoint from, TimePoint until);

struct PlayedEvent {
    struct Guest {
        GuestReport report;
        std::vector<Span> timeline;
    };
    struct Intervention {
        double at = 0;
        std::string command;
    };

    std::string name;
    std::string title;
    double repaired_at = 0;
    double seconds = 0;
    std::vector<Comparison> by_itself{};
    std::vector<Comparison> after_go_live{};
    std::vector<Intervention> interventions{}; ///< what an operator had to type
    std::map<std::string, Guest> guests{};
    std::vector<std::string> remarks{};
    std::vector<std::string> findings{}; ///< none: as predicted, nothing lost, and home again
    bool home_again = false;

    [[nodiscard]] double longest_pause() const;
    /// "longest pause 14 s, 1 restarted, 1 migrated, needs an operator"
    [[nodiscard]] std::string summary() const;
};

struct Report {
    struct Policy {
        std::string name;
        std::vector<PlayedEvent> events{};
    };

    std::string cluster;
    std::string date;
    double seconds = 0;
    std::vector<Policy> policies;
    std::set<std::string> stand_ins;
    std::vector<std::string> versions;
    std::string unfinished; ///< why not all was played; "" when it was

    [[nodiscard]] bool passed() const;
    /// One sentence for who reads nothing else.
    [[nodiscard]] std::string verdict() const;
};

std::string to_json(const Report& report);
/// A refusal, in the form that all commands have.
std::string to_json(const Error& error);
/// One page that needs no other file, and no script.
std::string to_html(const Report& report);

} // namespace twinsite::lab
