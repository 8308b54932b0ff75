#include "twinsited/health.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace twinsite::daemon {

namespace {

constexpr std::array<std::string_view, 3> level_names{"green", "yellow", "red"};
constexpr std::size_t readings_kept = 60;
constexpr std::size_t readings_counted = 6;
constexpr std::ptrdiff_t readings_needed = 3;
/// In holds: a week of hours.
constexpr int red_forgiven_after = 168;

struct Limits {
    std::uint64_t yellow;
    std::uint64_t red;
};
/// Within the readings that are kept.
constexpr Limits corrected_errors{10, 500};
constexpr Limits link_errors{100, 10'000};
constexpr Limits stalled_percent{5, 20};

Level level_of(std::uint64_t value, const Limits& limits) {
    return value >= limits.red ? Level::red : value >= limits.yellow ? Level::yellow : Level::green;
}

/// A counter that was reset has not grown.
std::uint64_t growth(std::uint64_t now, std::uint64_t earlier) {
    return now - std::min(now, earlier);
}

void worsen(Symptom& symptom, Level level, std::string reason) {
    if (level > symptom.level) {
        symptom = {level, std::move(reason)};
    }
}

Symptom of_disks(const std::vector<DiskReading>& disks) {
    Symptom symptom;
    for (const DiskReading& disk : disks) {
        if (disk.missing) {
            worsen(
                symptom, disk.failing ? Level::red : Level::yellow,
                fmt::format(
                    "{}{} no longer responds (if it was removed, run systemctl reload twinsited)",
                    disk.name, disk.serial.empty() ? "" : ", serial number " + disk.serial + ","));
        }
        worsen(symptom, disk.failing ? Level::red : Level::green,
               disk.name + " reports that it is failing");
        worsen(symptom, disk.worn ? Level::yellow : Level::green,
               disk.name + " is worn out or has unreadable sectors");
        worsen(symptom, disk.hot ? Level::yellow : Level::green,
               disk.name + " is outside its temperature range");
    }
    return symptom;
}

Symptom of_memory(const Reading& now, const Reading& earlier) {
    Symptom symptom;
    worsen(symptom, now.uncorrected_errors > 0 ? Level::red : Level::green,
           "an uncorrectable ECC memory error occurred");
    worsen(symptom,
           level_of(growth(now.corrected_errors, earlier.corrected_errors), corrected_errors),
           "correctable ECC memory errors keep occurring");
    worsen(symptom, now.machine_checks > earlier.machine_checks ? Level::yellow : Level::green,
           "the kernel has logged a machine check");
    return symptom;
}

Symptom of_links(const Reading& now, const Reading& earlier) {
    Symptom symptom;
    for (const auto& [name, errors] : now.link_errors) {
        if (const auto before = earlier.link_errors.find(name);
            before != earlier.link_errors.end()) {
            worsen(symptom, level_of(growth(errors, before->second), link_errors),
                   name + " is receiving damaged frames");
        }
    }
    return symptom;
}

/// SENSOR is "CHIP/fan1_alarm".
std::string part_of(std::string_view sensor) {
    const std::string_view attribute = sensor.substr(sensor.rfind('/') + 1);
    return attribute.starts_with("fan") || attribute.starts_with("temp") ? "cooling" : "power";
}

/// A part is well only when all of its wired sensors say so.
Symptoms of_alarms(const std::vector<Alarm>& alarms, const std::set<std::string>& wired) {
    Symptoms found;
    std::set<std::string> silent = wired;
    std::set<std::string> fans; // one with two alarms is one
    for (const Alarm& alarm : alarms) {
        if (silent.erase(alarm.sensor) == 0) {
            continue;
        }
        Symptom& symptom = found[part_of(alarm.sensor)];
        if (alarm.raised) {
            const bool is_fan = alarm.kind == Alarm::Kind::fan;
            if (is_fan) {
                fans.insert(
                    alarm.sensor.substr(0, alarm.sensor.find('_', alarm.sensor.rfind('/'))));
            }
            worsen(symptom, is_fan && fans.size() == 1 ? Level::yellow : Level::red,
                   "sensor " + alarm.sensor + " reports an alarm");
        }
    }
    for (const std::string& sensor : silent) {
        const auto part = found.find(part_of(sensor));
        if (part != found.end() && part->second.level == Level::green) {
            found.erase(part);
        }
    }
    return found;
}

} // namespace

std::string_view to_string(Level level) {
    return level_names.at(static_cast<std::size_t>(level));
}

Symptom worst_of(const Symptoms& symptoms) {
    Symptom worst;
    for (const auto& [part, symptom] : symptoms) {
        worsen(worst, symptom.level, symptom.reason);
    }
    return worst;
}

Symptoms diagnose(const Reading& now, const Reading& earlier, const std::set<std::string>& wired) {
    Symptoms found = of_alarms(now.alarms, wired);
    // After a machine check the kernel's log is a sensor, too.
    if (const Symptom memory = of_memory(now, earlier);
        now.has_ecc || now.machine_checks > 0 || memory.level != Level::green) {
        found["memory"] = memory;
    }
    if (!now.link_errors.empty()) {
        found["network"] = of_links(now, earlier);
    }
    if (now.disks && !now.disks->empty()) {
        found["disks"] = of_disks(*now.disks);
    }
    if (now.stalled_percent) {
        worsen(found["pressure"],
               level_of(static_cast<std::uint64_t>(*now.stalled_percent), stalled_percent),
               "tasks are stalled by memory pressure");
    }
    return found;
}

/// Device names can change at boot, so disks are identified by serial number. A new disk with the
/// name of an absent one has replaced it.
void Health::add_absent_disks(Reading& reading) {
    if (!reading.disks) {
        return;
    }
    const auto among = [](const std::vector<DiskReading>& all, const DiskReading& disk) {
        return std::ranges::any_of(all, [&](const DiskReading& each) {
            return each.serial == disk.serial && (!disk.serial.empty() || each.name == disk.name);
        });
    };
    const std::vector<DiskReading> present = *reading.disks;
    for (DiskReading known : disks_) {
        const bool replaced = std::ranges::any_of(present, [&](const DiskReading& each) {
            return each.name == known.name && !among(disks_, each);
        });
        if (!replaced && !among(present, known)) {
            known.missing = !reading.standby_disks.contains(known.name);
            known.hot = false;
            reading.disks->push_back(std::move(known));
        }
    }
    disks_ = *reading.disks;
}

void Health::take(Reading reading, TimePoint now) {
    add_absent_disks(reading);
    for (const Alarm& alarm : reading.alarms) {
        if (!alarm.raised) {
            wired_.insert(alarm.sensor);
        }
    }
    readings_.push_back(std::move(reading));
    if (readings_.size() > readings_kept) {
        readings_.pop_front();
    }
    const Symptoms found = diagnose(readings_.back(), readings_.front(), wired_);
    for (const auto& [name, symptom] : found) {
        take(parts_[name], symptom, now);
    }
    for (auto& [name, part] : parts_) {
        part.known = found.contains(name);
        if (!part.known) {
            part.calm_since = now; // unknown is not well
        }
    }
}

void Health::take(Part& part, const Symptom& seen, TimePoint now) const {
    part.recent.push_back(seen.level);
    if (part.recent.size() > readings_counted) {
        part.recent.pop_front();
    }
    const auto as_bad =
        std::ranges::count_if(part.recent, [&](Level each) { return each >= seen.level; });
    if (seen.level > part.shown.level && as_bad >= readings_needed) {
        part.shown = seen;
        part.times_red += seen.level == Level::red ? 1 : 0;
    }
    const bool relapsed = part.times_red > 1;
    if (seen.level != Level::green && seen.level >= part.shown.level) {
        part.calm_since = now;
    } else if (part.shown.level != Level::green && !relapsed && now - part.calm_since >= hold_) {
        part.shown = seen;
        part.calm_since = now;
    } else if (!relapsed && now - part.calm_since >= red_forgiven_after * hold_) {
        part.times_red = 0;
    }
}

Symptoms Health::shown() const {
    Symptoms shown;
    for (const auto& [name, part] : parts_) {
        if (!part.known && part.shown.level == Level::green) {
            continue;
        }
        shown[name] = part.shown;
        if (part.times_red > 1) {
            shown[name].reason +=
                " (second occurrence: after the repair, run systemctl reload twinsited)";
        }
    }
    return shown;
}

std::string Health::to_text() const {
    std::string text;
    for (const auto& [name, part] : parts_) {
        if (part.shown.level != Level::green || part.times_red > 0) {
            text += fmt::format("part\t{}\t{}\t{}\t{}\n", name, to_string(part.shown.level),
                                part.times_red, part.shown.reason);
        }
    }
    for (const std::string& sensor : wired_) {
        text += fmt::format("wired\t{}\n", sensor);
    }
    for (const DiskReading& disk : disks_) {
        text += fmt::format("disk\t{}\t{}\t{}\n",
                            disk.failing ? "failing"
                            : disk.worn  ? "worn"
                                         : "good",
                            disk.name, disk.serial);
    }
    return text;
}

void Health::restore(std::string_view text, TimePoint now) {
    for (const std::string_view line : lines(text)) {
        const auto words = split(line, "\t");
        if (words.size() == 2 && words[0] == "wired") {
            wired_.insert(words[1]);
        } else if (words.size() >= 3 && words[0] == "disk") {
            disks_.push_back({.name = words[2],
                              .failing = words[1] == "failing",
                              .worn = words[1] == "worn",
                              .serial = words.size() > 3 ? words[3] : ""});
        } else if (words.size() >= 4 && words[0] == "part") {
            const auto* level = std::ranges::find(level_names, words[2]);
            const auto times = parse_integer(words[3], 0, 2);
            if (level != level_names.end() && times) {
                parts_[words[1]] = {{static_cast<Level>(level - level_names.begin()),
                                     words.size() > 4 ? words[4] : ""},
                                    static_cast<unsigned>(*times),
                                    now,
                                    {}};
            }
        }
    }
}

bool may_be_red(const std::string& site, const std::set<std::string>& red_sites) {
    return red_sites.empty() || *red_sites.begin() == site;
}

} // namespace twinsite::daemon
