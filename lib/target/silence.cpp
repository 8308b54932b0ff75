#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/target/silence.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <filesystem>
#include <system_error>
#include <vector>

namespace twinsite::target {

namespace {

/// The state letter of a kernel thread that sends LIO's responses; 0 for any other process.
char sender_state(pid_t id) {
    // "PID (NAME) STATE PARENT ...", where process 2 starts all kernel threads (proc(5)).
    const auto words = split(read_file(fmt::format("/proc/{}/stat", id)).value_or(""));
    return words.size() > 3 && words[1] == "(iscsi_ttx)" && words[3] == "2" ? words[2].front()
                                                                            : '\0';
}

/// LIO closes sessions one after the other, and waits for the commands of each. A signal makes a
/// sender end its connection at once (iscsi_target_tx_thread()).
Status end_senders(const TimeLimit& limit) {
    std::vector<pid_t> senders;
    std::error_code error;
    for (std::filesystem::directory_iterator entry("/proc", error), end; !error && entry != end;
         entry.increment(error)) {
        const auto id = static_cast<pid_t>(
            parse_integer(entry->path().filename().string(), 3, INT32_MAX).value_or(0));
        if (id != 0 && sender_state(id) != '\0' && ::kill(id, SIGINT) == 0) {
            senders.push_back(id);
        }
    }
    if (error) {
        return fail(error_from_errno(error.value(), "/proc"));
    }
    return poll_until(limit.clock, limit.deadline, Milliseconds(10),
                      [&] {
                          return std::ranges::none_of(
                              senders, [](pid_t id) { return sender_state(id) == 'R'; });
                      })
               ? Status()
               : fail(ErrorKind::timeout, "LIO does not close its connections");
}

} // namespace

Status silence_target(ConfigTree& tree, std::string_view iqn, std::string_view step,
                      const TimeLimit& limit) {
    const std::string target = fmt::format("iscsi/{}", iqn);
    const bool has_lio = TRY(tree.exists(target));
    if (!has_lio && step == deleting_step) {
        return {};
    }
    bool open = !has_lio;
    if (has_lio && step != unmapping_step) {
        const auto groups = TRY(tree.directories(target));
        for (const std::string& group : groups) {
            if (group.starts_with("tpgt_")) {
                open =
                    open || !TRY(tree.directories(fmt::format("{}/{}/np", target, group))).empty();
            }
        }
    }
    return open ? fail(ErrorKind::conflict, "the target still accepts commands")
                : end_senders(limit);
}

} // namespace twinsite::target
