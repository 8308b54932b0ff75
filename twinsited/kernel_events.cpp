#include "twinsited/kernel_events.hpp"

#include <twinsite/base/kernel_log.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/target/lio.hpp>

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/inotify.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <system_error>

namespace twinsite::daemon {

namespace {

namespace fs = std::filesystem;

constexpr int most_at_once = 256;
constexpr std::size_t most_victims = 32;

} // namespace

ProcessExits::ProcessExits()
    : poll_(::epoll_create1(EPOLL_CLOEXEC)) {}

Status ProcessExits::watch(const std::string& resource, pid_t process) {
    if (const auto known = watched_.find(resource);
        known != watched_.end() && known->second.process == process) {
        return {};
    }
    drop(resource);
    FileDescriptor handle(static_cast<int>(::syscall(SYS_pidfd_open, process, 0)));
    epoll_event wanted{.events = EPOLLIN, .data = {.fd = handle.get()}};
    if (!handle.valid() || ::epoll_ctl(poll_.get(), EPOLL_CTL_ADD, handle.get(), &wanted) != 0) {
        return fail(error_from_errno(errno == ESRCH ? ENOENT : errno,
                                     "process " + std::to_string(process)));
    }
    watched_.emplace(resource, Watched{process, std::move(handle)});
    return {};
}

/// Closing is not enough while a program that is being started shares the descriptor.
void ProcessExits::drop(const std::string& resource) {
    if (const auto gone = watched_.extract(resource)) {
        ::epoll_ctl(poll_.get(), EPOLL_CTL_DEL, gone.mapped().handle.get(), nullptr);
    }
}

void ProcessExits::keep_only(const Watchlist::Entries& entries) {
    for (auto each = watched_.begin(); each != watched_.end();) {
        if (const std::string& resource = (each++)->first; !entries.contains(resource)) {
            drop(resource);
        }
    }
}

std::vector<ProcessExits::Exit> ProcessExits::take() {
    std::array<epoll_event, most_at_once> events{};
    const int count = std::max(0, ::epoll_wait(poll_.get(), events.data(), most_at_once, 0));
    std::vector<Exit> exits;
    for (const auto& [resource, watched] : watched_) {
        if (std::any_of(events.begin(), events.begin() + count,
                        [handle = watched.handle.get()](const epoll_event& event) {
                            return event.data.fd == handle;
                        })) {
            exits.push_back({resource, watched.process});
        }
    }
    for (const Exit& exit : exits) {
        drop(exit.resource);
    }
    return exits;
}

TargetChanges::TargetChanges()
    : notify_(::inotify_init1(IN_CLOEXEC | IN_NONBLOCK)) {}

void TargetChanges::watch(const std::string& iqn) {
    const fs::path target = fs::path(target::lio_root) / "iscsi" / fs::path(iqn).filename();
    std::vector<fs::path> folders{target};
    std::error_code error;
    for (fs::directory_iterator each(target, error); !error && each != fs::directory_iterator();
         each.increment(error)) {
        if (each->path().filename().native().starts_with("tpgt_")) {
            folders.insert(folders.end(),
                           {each->path(), each->path() / "np", each->path() / "lun"});
        }
    }
    for (const fs::path& folder : folders) {
        const int number = ::inotify_add_watch(notify_.get(), folder.c_str(),
                                               IN_DELETE | IN_DELETE_SELF | IN_MODIFY | IN_ONLYDIR);
        if (number >= 0) {
            topics_[number] = "target " + iqn;
        }
    }
}

std::vector<Topic> TargetChanges::take() {
    std::array<char, 4096> buffer{};
    const auto size = static_cast<std::size_t>(
        std::max<ssize_t>(0, ::read(notify_.get(), buffer.data(), buffer.size())));
    std::vector<Topic> changed;
    for (std::size_t at = 0; at + sizeof(inotify_event) <= size;) {
        inotify_event event{};
        std::memcpy(&event, &buffer.at(at), sizeof event);
        at += sizeof event + event.len;
        if (const auto found = topics_.find(event.wd); found != topics_.end()) {
            changed.push_back(found->second);
        }
        if ((event.mask & IN_IGNORED) != 0) {
            topics_.erase(event.wd);
        }
    }
    return changed;
}

std::optional<Topic> troubled_mirror(std::string_view line) {
    constexpr std::string_view name = "name:";
    const auto words = split(line);
    const bool troubled =
        line.starts_with("destroy resource ") ||
        (line.starts_with("change device ") && std::ranges::count(words, "disk:Diskless") > 0);
    if (!troubled || words.size() < 3 || !words[2].starts_with(name)) {
        return std::nullopt;
    }
    return "drbd " + words[2].substr(name.size());
}

/// The sentences are those of mm/oom_kill.c and arch/x86/kernel/cpu/mce.
void KernelNews::take(std::string_view record) {
    const std::string_view text = parse_kernel_record(record).value_or(KernelMessage{}).text;
    machine_checks_ +=
        text.starts_with("mce: [Hardware Error]: Machine check events logged") ? 1U : 0U;
    for (const std::string_view words :
         {"Out of memory: Killed process ", "Memory cgroup out of memory: Killed process "}) {
        const std::string_view rest = text.starts_with(words) ? text.substr(words.size()) : "";
        if (const auto process = parse_integer(rest.substr(0, rest.find(' ')), 1, INT32_MAX)) {
            killed_.push_back(static_cast<pid_t>(*process));
        }
    }
    if (killed_.size() > most_victims) {
        killed_.pop_front();
    }
}

bool KernelNews::has_killed(pid_t process) const {
    return std::ranges::count(killed_, process) > 0;
}

KernelLog::KernelLog() {
    if (auto log = open_kernel_log()) {
        log_ = *std::move(log);
        ::lseek(log_.get(), 0, SEEK_END);
    }
}

const KernelNews& KernelLog::read() {
    // A log that cannot be read has no news.
    static_cast<void>(read_kernel_log(log_, most_at_once, [&](std::string_view record) {
                          news_.take(record);
                      }).has_value());
    return news_;
}

} // namespace twinsite::daemon
