#include "agents/vm/migration_attempts.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::vm {

namespace {

using std::chrono::seconds;

constexpr seconds first_back_off{30};
constexpr seconds longest_back_off{600};
constexpr seconds attempts_memory{3600};
constexpr seconds arrival_memory{60};
constexpr std::size_t most_yields = 32;

std::filesystem::path attempts_file(const Context& context) {
    return context.note_folder / file_name(context.request.resource(), "attempts");
}

/// The file does not outlive a reboot.
seconds uptime_of(const Context& context) {
    return std::chrono::duration_cast<seconds>(context.clock.now().time_since_epoch());
}

} // namespace

MigrationAttempts MigrationAttempts::read(const Context& context) {
    MigrationAttempts attempts;
    seconds age = attempts_memory;
    const std::string text = read_file(attempts_file(context)).value_or("");
    for (const std::string_view line : lines(text)) {
        const std::string_view name = line.substr(0, line.find('='));
        const std::string_view value = line.substr(std::min(line.size(), name.size() + 1));
        if (name == "time") {
            age = uptime_of(context) - seconds(parse_integer(value, 0, INT32_MAX).value_or(0));
        } else if (name == "failures") {
            attempts.failures = parse_integer(value, 0, INT32_MAX).value_or(0);
        } else if (name == "yielded") {
            attempts.yielded.emplace_back(value);
        } else if (name == "began") {
            attempts.began_on = value;
        } else if (name == "arrived" && age < arrival_memory) {
            attempts.arrived_on = value;
        }
    }
    return age < attempts_memory ? attempts : MigrationAttempts();
}

void MigrationAttempts::write(const Context& context) const {
    std::string text = fmt::format("time={}\nfailures={}\nbegan={}\narrived={}\n",
                                   uptime_of(context).count(), failures, began_on, arrived_on);
    for (std::size_t i = yielded.size() - std::min(yielded.size(), most_yields); i < yielded.size();
         ++i) {
        text += fmt::format("yielded={}\n", yielded[i]);
    }
    const Status written = make_state_folder(context.note_folder).and_then([&] {
        return replace_file(attempts_file(context), text);
    });
    if (!written) {
        log::warning("{}", written.error().message);
        remove_file(attempts_file(context));
    }
}

seconds back_off(std::int64_t failures) {
    const std::int64_t doublings = std::clamp<std::int64_t>(failures - 1, 0, 8);
    return std::min(first_back_off * (std::int64_t{1} << doublings), longest_back_off);
}

} // namespace twinsite::vm
