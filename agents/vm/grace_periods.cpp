#include "agents/vm/grace_periods.hpp"

#include "agents/vm/resource_identity.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

namespace twinsite::vm {

namespace {

/// Windows holds its file systems still for up to 60 s (VSS), and its agent with them.
constexpr Milliseconds longest_freeze{60'000};
/// For checks of the disks, and for databases that recover.
constexpr Milliseconds longest_start{600'000};

constexpr std::string_view all_well = "passed";
constexpr std::string_view still_starting = "starting";

constexpr unsigned enough_looks = 2;
constexpr Milliseconds longest_pause{60000};
constexpr const char* nobody = "-";

std::int64_t milliseconds(TimePoint time) {
    return std::chrono::duration_cast<Milliseconds>(time.time_since_epoch()).count();
}

} // namespace

bool is_overdue(const FailingChecks& failing, TimePoint now) {
    return now - failing.since >= (failing.starting ? longest_start : longest_freeze);
}

HealthNote::HealthNote(const std::filesystem::path& folder, std::string_view resource)
    : file_(folder / file_name(resource, "health")) {}

void HealthNote::passed() const {
    if (trim(read_file(file_, 256).value_or("")) != all_well) {
        write(all_well);
    }
}

FailingChecks HealthNote::failed(TimePoint now) const {
    const auto words = split(read_file(file_, 256).value_or(""));
    const auto since =
        words.size() == 2 ? parse_integer(words[0], 0, INT64_MAX) : fail(ErrorKind::not_found, "");
    if (since) {
        return {.since = TimePoint(Milliseconds(*since)), .starting = words[1] == still_starting};
    }
    const FailingChecks failing{.since = now, .starting = words.empty() || words[0] != all_well};
    const auto at = std::chrono::duration_cast<Milliseconds>(now.time_since_epoch());
    write(fmt::format("{} {}", at.count(), failing.starting ? still_starting : "running"));
    return failing;
}

void HealthNote::forget() const {
    remove_file(file_);
}

void HealthNote::write(std::string_view text) const {
    const auto written = make_state_folder(file_.parent_path()).and_then([&] {
        return replace_file(file_, fmt::format("{}\n", text), 0600);
    });
    if (!written) {
        log::warning("cannot record the duration of the guest check failure: {}",
                     written.error().message);
    }
}

LossStep next_loss_step(const StorageLoss& loss, TimePoint now, Milliseconds timeout) {
    const auto lasted = now - loss.since;
    // The looks begin early enough to be done when the timeout ends.
    if (timeout <= Milliseconds(0) || lasted < timeout / 3) {
        return LossStep::wait;
    }
    if (loss.reached_elsewhere >= enough_looks && lasted >= timeout) {
        return LossStep::give_up;
    }
    // A LUN that is down for hours is not looked at by everybody every ten seconds.
    const auto pause = std::min<TimePoint::duration>(lasted / 8, longest_pause);
    return loss.reached_elsewhere > 0 || now - loss.looked >= pause ? LossStep::look_elsewhere
                                                                    : LossStep::wait;
}

StorageLossNote::StorageLossNote(const std::filesystem::path& folder, std::string_view resource)
    : file_(folder / file_name(resource, "storage-loss")) {}

std::optional<StorageLoss> StorageLossNote::read() const {
    const auto text = read_file(file_, 256);
    const auto words = text ? split(*text) : std::vector<std::string>();
    if (words.size() != 5) {
        return std::nullopt;
    }
    const auto since = parse_integer(words[0], INT64_MIN, INT64_MAX);
    const auto looks = parse_integer(words[1], 0, INT32_MAX);
    const auto looked = parse_integer(words[2], INT64_MIN, INT64_MAX);
    if (!since || !looks || !looked) {
        return std::nullopt;
    }
    return StorageLoss{.since = TimePoint(Milliseconds(*since)),
                       .reached_elsewhere = static_cast<unsigned>(*looks),
                       .reached_on = words[4] == nobody ? "" : words[4],
                       .looked = TimePoint(Milliseconds(*looked)),
                       .given_up = words[3] == "given-up"};
}

void StorageLossNote::write(const StorageLoss& loss) const {
    const std::string text =
        fmt::format("{} {} {} {} {}\n", milliseconds(loss.since), loss.reached_elsewhere,
                    milliseconds(loss.looked), loss.given_up ? "given-up" : "watched",
                    loss.reached_on.empty() ? nobody : loss.reached_on);
    const auto written = make_state_folder(file_.parent_path()).and_then([&] {
        return replace_file(file_, text, 0600);
    });
    if (!written) {
        log::warning("cannot record the duration of the storage outage: {}",
                     written.error().message);
    }
}

void StorageLossNote::remove() const {
    remove_file(file_);
}

} // namespace twinsite::vm
