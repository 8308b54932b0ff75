#include "agents/iscsi-target/reserving_engine.hpp"

#include "agents/iscsi-target/grant_access.hpp"

#include <twinsite/base/reservation_reset.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::iscsi_target {

namespace {

bool keeps_reservations(const target::Specification& wanted) {
    return std::ranges::any_of(
        wanted.luns, [](const target::Lun& lun) { return lun.registrations.has_value(); });
}

bool take_reset_permission(std::string_view iqn) {
    const std::filesystem::path file = reservation_reset_file(iqn);
    std::error_code missing;
    const auto written = std::filesystem::last_write_time(file, missing);
    return !missing && std::filesystem::remove(file, missing) &&
           std::chrono::abs(std::filesystem::file_time_type::clock::now() - written) <
               reservation_reset_lifetime;
}

} // namespace

Result<target::Exported> ReservingEngine::observe(const target::Specification& wanted) {
    auto found = lio_.observe(wanted);
    if (!found || !keeps_reservations(wanted)) {
        return found;
    }
    const ReservationStore store = store_of(wanted.iqn);
    if (found->presence == target::Presence::absent && TRY(store.is_open())) {
        return target::Exported{target::Presence::leftover, "the reservation store is still open"};
    }
    for (const target::Lun& lun : wanted.luns) {
        if (lun.registrations && !store.saves(lun)) {
            found->faults.push_back(
                fmt::format("LUN {}: its reservations are not being saved", lun.number));
        }
    }
    return found;
}

Status ReservingEngine::start(const target::Specification& wanted,
                              const target::Progress& progress) {
    const auto grants = TRY(grant_settings_of(request_.values, wanted));
    if (!keeps_reservations(wanted)) {
        TRY(grants.enabled() ? ReservationStore::abandon(grants.device) : Status());
        TRY(lio_.start(wanted, progress));
        return store_of(wanted.iqn).close();
    }
    progress("loading LIO");
    TRY(support_.prepare());
    TRY(stop(wanted.iqn, progress));
    progress("reading the saved reservations");
    const ReservationStore store = store_of(wanted.iqn);
    target::Specification restored = wanted;
    auto started =
        store.open(grants.device, restored, take_reset_permission(wanted.iqn)).and_then([&] {
            return lio_.start(restored, progress);
        });
    if (const auto undone = started ? Status() : store.close(); !undone) {
        started.error().message += "; rollback also failed: " + undone.error().message;
    }
    return started;
}

Status ReservingEngine::change_luns(const target::Specification& wanted,
                                    const target::Exported& found,
                                    const target::Progress& progress) {
    if (keeps_reservations(target::missing_luns(wanted, found))) {
        return fail(ErrorKind::conflict, "adding a LUN with reservations requires a restart");
    }
    return lio_.change_luns(wanted, found, progress);
}

Status ReservingEngine::stop(std::string_view iqn, const target::Progress& progress) {
    TRY(lio_.stop(iqn, progress));
    progress("unmounting the reservation store");
    return store_of(iqn).close();
}

} // namespace twinsite::iscsi_target
