#include "arbiter/trust.hpp"

#include <twinsite/arbiter/solo.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

namespace twinsite::arbiter {

namespace {

/// Error: the format is newer.
Result<std::string> read_trust_record(const std::filesystem::path& file) {
    const std::string text = read_file(file).value_or("");
    const auto body = skip_version_line(text, file.string());
    if (!body && is_newer_format(body.error())) {
        return fail(body.error());
    }
    // The first LUN may be named "version". No number follows it then: the names are sorted.
    return std::string(body.value_or(text));
}

} // namespace

// The record: a line of LUNs, then the memory, which is anybody's text.
Trust::Trust(std::filesystem::path record, const Clock& clock, Executor writer)
    : record_(std::move(record))
    , clock_(clock)
    , writer_(std::move(writer))
    , heard_since_(clock.now()) {
    const auto stored = read_trust_record(record_);
    if (!stored) {
        log::error("{}", stored.error().message);
        refusal_ = stored.error().message;
        return;
    }
    const std::string& text = *stored;
    if (const std::size_t end = text.find('\n'); end != std::string::npos) {
        const auto luns = split(text.substr(0, end));
        luns_ = {luns.begin(), luns.end()};
        memory_ = text.substr(end + 1);
    }
    if (memory_.empty()) {
        luns_.clear();
    }
}

void Trust::hear(const std::string& memory) {
    if (memory == memory_) {
        return;
    }
    if (!luns_.empty()) {
        log::warning(
            "the witness is new: a LUN cannot fail over until its replicas have been seen in sync");
    }
    memory_ = memory;
    heard_since_ = clock_.now();
    luns_.clear();
}

void Trust::note_whole(const std::string& lun) {
    const auto heard_for = std::chrono::duration_cast<Milliseconds>(clock_.now() - heard_since_);
    if (memory_.empty() || covers(lun) || !may_trust_anew(heard_for)) {
        return;
    }
    luns_.insert(lun);
    log::notice("the witness is up to date for {}", lun);
    writer_([file = record_, text = fmt::format("{}\n{}", fmt::join(luns_, " "), memory_)] {
        const auto stored = read_trust_record(file).and_then(
            [&](const std::string& /*earlier*/) { return replace_file(file, text, 0600); });
        if (!stored) {
            log::warning("{}", stored.error().message);
        }
    });
}

} // namespace twinsite::arbiter
