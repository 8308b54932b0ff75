#include "arbiter/continuity.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace twinsite::arbiter {

namespace {

std::string decisions_in(const WitnessState& seen) {
    std::string text = seen.memory;
    for (const auto& [lun, solo] : seen.solos) {
        text.append(" ").append(lun).append("=").append(solo.site);
    }
    for (const auto& [site, lead] : seen.leads) {
        text.append(" ").append(std::to_string(lead.revision));
    }
    for (const auto& [host, boot] : seen.dead) {
        text.append(" ").append(host);
    }
    for (const auto& [host, promise] : seen.armed) {
        text.append(seen.is_armed(host) ? "" : " " + promise);
    }
    return text;
}

} // namespace

// The record has a line with the counter and the URLs, then a line with the witness's memory.
Continuity::Continuity(std::filesystem::path record, std::string host,
                       const std::vector<std::string>& urls, Executor writer)
    : record_(std::move(record))
    , host_(std::move(host))
    , urls_(urls.begin(), urls.end())
    , writer_(std::move(writer)) {
    const std::string text = read_file(record_).value_or("");
    const auto body = skip_version_line(text, record_.string());
    if (!body && is_newer_format(body.error())) {
        readable_ = fail(body.error());
    }
    const auto rows = split(body.value_or(""), "\n");
    const auto words = split(rows.size() == 2 ? rows[0] : "");
    counter_ = words.empty() ? 0 : parse_integer(words[0], 1, INT64_MAX / 2).value_or(0);
    if (counter_ != 0) {
        memory_ = rows[1];
        moving_ = Names(words.begin() + 1, words.end()) != urls_;
    } else if (!text.empty() && readable_) {
        log::warning("{} is damaged and will be replaced", record_.string());
    }
}

std::int64_t Continuity::counter_in(const WitnessState& seen) const {
    const auto found = seen.counters.find(host_);
    return found == seen.counters.end() ? 0 : found->second;
}

bool Continuity::is_rolled_back(const WitnessState& seen) const {
    const std::int64_t there = counter_in(seen);
    return there < counter_ && (there != 0 || seen.memory == memory_);
}

Status Continuity::admit(const Hosts& hosts, const WitnessState& seen) {
    if (moving_ && seen.memory != memory_) {
        Names missing = hosts.all();
        std::erase_if(missing, [&](const std::string& host) {
            return seen.present.contains(host) || seen.is_dead(host);
        });
        if (!missing.empty()) {
            return fail(ErrorKind::conflict,
                        fmt::format("the witness was replaced, and {} may still use the previous "
                                    "one: restart twinsite-arbiter there",
                                    fmt::join(missing, ", ")));
        }
    }
    moving_ = false;
    return readable_;
}

std::optional<Transaction> Continuity::next(const WitnessState& seen) const {
    if (seen.memory.empty() || decisions_in(seen) == decisions_) {
        return {};
    }
    return set_counter(seen, host_, std::max(counter_, counter_in(seen)) + 1);
}

void Continuity::store(const WitnessState& seen) {
    counter_ = counter_in(seen);
    memory_ = seen.memory;
    decisions_ = decisions_in(seen);
    // Not synced: every host has such a record.
    writer_([file = record_,
             text = fmt::format("{} {}\n{}\n", counter_, fmt::join(urls_, " "), memory_)] {
        if (const auto stored = write_note(file, text); !stored) {
            log::warning("{}", stored.error().message);
        }
    });
}

} // namespace twinsite::arbiter
