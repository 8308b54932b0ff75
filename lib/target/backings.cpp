#include "lib/target/backings.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

namespace twinsite::target {

namespace {

/// Whoever exports it would tell the guest that it is writable, and every write would fail.
Status check_writable(const Lun& lun, const Backing& backing) {
    if (!backing.read_only || lun.read_only) {
        return {};
    }
    return fail(ErrorKind::conflict,
                fmt::format("LUN {}: {} is read-only on this node: {}", lun.number, lun.path,
                            backing.mirror ? "is its mirror promoted here?"
                                           : "make it writable, or list it in read_only_luns"));
}

/// A file that somebody touched where a file system is to be mounted would be a disk of size 0.
Status check_not_empty(const Lun& lun, const Backing& backing) {
    constexpr std::uint64_t one_block = 512;
    if (backing.kind != Backing::Kind::file || backing.bytes >= one_block) {
        return {};
    }
    return fail(ErrorKind::conflict, fmt::format("LUN {}: {} is empty: is its file system mounted?",
                                                 lun.number, lun.path));
}

} // namespace

Result<Backings> inspect_luns(BackingInspector& inspector, const Specification& wanted) {
    Backings backings;
    for (const Lun& lun : wanted.luns) {
        auto backing = inspector.inspect(lun.path);
        if (!backing) {
            return fail(backing.error().in(fmt::format("LUN {}", lun.number)));
        }
        TRY(check_writable(lun, *backing));
        TRY(check_not_empty(lun, *backing));
        for (const auto& [number, other] : backings) {
            if (same_storage(*backing, other)) {
                return fail(ErrorKind::conflict,
                            fmt::format("LUN {} and {} use the same storage: {}", number,
                                        lun.number, lun.path));
            }
        }
        backing->thin =
            lun.thin || (backing->kind == Backing::Kind::block && inspector.is_thin(lun.path));
        backings.emplace(lun.number, *backing);
    }
    return backings;
}

Status check_not_exported(BackingInspector& inspector, const Specification& wanted,
                          const Backings& backings, const std::string& path, std::string_view who) {
    const auto other = inspector.inspect(path);
    if (!other) {
        return {}; // what is not there any more is nobody's
    }
    for (const Lun& lun : wanted.luns) {
        if (same_storage(backings.at(lun.number), *other)) {
            return fail(ErrorKind::conflict, fmt::format("LUN {}: {} is already exported by {}",
                                                         lun.number, lun.path, who));
        }
    }
    return {};
}

std::string same_serial(const Lun& lun, std::string_view other) {
    return fmt::format(
        "LUN {}: serial {} is already used by {}; initiators would treat both as one disk",
        lun.number, lun.identity.serial, other);
}

std::string held_by(BackingInspector& inspector, const std::string& path) {
    const auto holders = inspector.holders(path);
    return holders.empty() ? " (it is held open by another user)"
                           : fmt::format(" ({})", join(holders, ", "));
}

} // namespace twinsite::target
