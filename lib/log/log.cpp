#include <twinsite/base/handle.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/deferred.hpp>
#include <twinsite/log/log.hpp>

#include <qb/qblog.h>
#include <syslog.h>

#include <algorithm>
#include <atomic>
#include <optional>

namespace twinsite::log {

namespace {

// libqb, loaded when it is needed. It brings libsystemd and six more libraries: half of what a
// monitor that has nothing to say would cost.

/// libqb's functions under their own names without the prefix.
struct QbLibrary {
    decltype(&::qb_log_init) init = nullptr;
    decltype(&::qb_log_fini) fini = nullptr;
    decltype(&::qb_log_ctl) ctl = nullptr;
    decltype(&::qb_log_filter_ctl) filter_ctl = nullptr;
    decltype(&::qb_log_format_set) format_set = nullptr;
    decltype(&::qb_log_from_external_source) from_external_source = nullptr;
};

std::optional<QbLibrary> load() {
    QbLibrary qb;
    const bool complete = OpenedLibrary({TWINSITE_LIBQB})
                              .find(qb.init, "qb_log_init")
                              .find(qb.fini, "qb_log_fini")
                              .find(qb.ctl, "qb_log_ctl")
                              .find(qb.filter_ctl, "qb_log_filter_ctl")
                              .find(qb.format_set, "qb_log_format_set")
                              .find(qb.from_external_source, "qb_log_from_external_source")
                              .complete();
    return complete ? std::optional(qb) : std::nullopt;
}

/// Loads it on the first call. Null: it is not installed, or is another library.
const QbLibrary* qb_library() {
    static const std::optional<QbLibrary> library = load();
    return library ? &*library : nullptr;
}

constexpr const char* source = "log.cpp";

// -1: no session, nothing is written.
std::atomic<int> threshold{-1};
Options current;
bool initialized = false;
std::function<void(std::function<void()>)> deferred;

int priority(Level level) {
    switch (level) {
    case Level::error:
        return LOG_ERR;
    case Level::warning:
        return LOG_WARNING;
    case Level::notice:
        return LOG_NOTICE;
    case Level::info:
        return LOG_INFO;
    case Level::debug:
        return LOG_DEBUG;
    }
    return LOG_ERR;
}

void open_target(const QbLibrary& qb, int target, int level) {
    // Pacemaker's libraries speak through libqb too.
    qb.filter_ctl(target, QB_LOG_FILTER_ADD, QB_LOG_FILTER_FILE, source,
                  static_cast<std::uint8_t>(level));
    qb.ctl(target, QB_LOG_CONF_ENABLED, QB_TRUE);
}

/// With the first message: most monitors have none, and do not pay.
void initialize(const QbLibrary& qb) {
    const int level = priority(current.level);
    qb.init(current.name.c_str(), LOG_DAEMON, static_cast<std::uint8_t>(LOG_EMERG));
    qb.ctl(QB_LOG_SYSLOG, QB_LOG_CONF_ENABLED, QB_FALSE);
    if (current.use_syslog) {
        open_target(qb, QB_LOG_SYSLOG, std::min(level, LOG_INFO));
    }
    if (current.use_stderr) {
        qb.format_set(QB_LOG_STDERR, "%N: %p: %b");
        open_target(qb, QB_LOG_STDERR, level);
    }
    initialized = true;
}

void emit(Level level, const std::string& line) {
    const QbLibrary* qb = qb_library();
    if (qb == nullptr) { // a message is worth more than its form
        fmt::print(stderr, "{}: {}\n", current.name, line);
        return;
    }
    if (!initialized) {
        initialize(*qb);
    }
    qb->from_external_source("twinsite", source, "%s", static_cast<std::uint8_t>(priority(level)),
                             1, 0, line.c_str());
}

} // namespace

Session::Session(const Options& options) {
    current = options;
    initialized = false;
    threshold = priority(options.level);
}

Session::~Session() {
    threshold = -1;
    if (initialized) {
        qb_library()->fini();
        initialized = false;
    }
}

bool enabled(Level level) {
    return priority(level) <= threshold;
}

void write(Level level, std::string_view message) {
    if (!enabled(level)) {
        return;
    }
    const std::string line = one_line(message); // parts of it may be a guest's or a peer's
    if (deferred) {
        deferred([level, line] { emit(level, line); });
    } else {
        emit(level, line);
    }
}

void write_through(std::function<void(std::function<void()>)> executor) {
    deferred = std::move(executor);
}

} // namespace twinsite::log
