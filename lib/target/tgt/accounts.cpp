#include "lib/target/tgt/accounts.hpp"

#include "lib/target/tgt/builder.hpp"
#include "lib/target/tgt/listing.hpp"
#include "lib/target/tgt/wire.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>
#include <uuid/uuid.h>

#include <algorithm>
#include <array>
#include <span>

namespace twinsite::target::tgt {

namespace {

using Mode = TgtRequest::Mode;
using Operation = TgtRequest::Operation;

// No iSCSI name begins with a dot: no target's file has these names.
constexpr const char* lock_file = ".accounts.lock";
constexpr const char* note_file = ".accounts";
constexpr Milliseconds lock_poll{20};

bool uses(const ListedTarget& target, std::string_view user) {
    const auto has = [&](const std::vector<std::string>& users) {
        return std::find(users.begin(), users.end(), user) != users.end();
    };
    return has(target.incoming_users) || has(target.outgoing_users);
}

/// tgt shows no passwords, so what was given is compared with what is wanted.
std::string fingerprint(const Credentials& credentials) {
    const std::string both = fmt::format("{}\n{}", credentials.user, credentials.password);
    std::array<unsigned char, 16> uuid{};
    ::uuid_generate_sha1(uuid.data(), *::uuid_get_template("oid"), both.c_str(), both.size());
    std::array<char, UUID_STR_LEN> text{};
    ::uuid_unparse_lower(uuid.data(), text.data());
    return text.data();
}

} // namespace

Result<FileDescriptor> Accounts::lock(const TimeLimit& limit) const {
    Result<FileDescriptor> held = fail(ErrorKind::internal, "not tried");
    poll_until(limit.clock, limit.deadline, lock_poll, [&] {
        held = try_lock_file(folder_ / lock_file);
        return held || held.error().kind != ErrorKind::conflict;
    });
    return held ? std::move(held) : fail(held.error().in("tgt's CHAP accounts"));
}

Status Accounts::provide(const Credentials& credentials) {
    Status created = create(credentials);
    if (created || created.error() != error_of(account_exists)) {
        return created;
    }
    const auto used = TRY(is_used(credentials.user));
    const Made ours = made();
    const auto account = ours.find(credentials.user);
    if (account == ours.end()) {
        log::warning("the CHAP account {} was not created by this agent and keeps its password: "
                     "logins will fail if it differs from the configured one",
                     credentials.user);
        return {};
    }
    if (used && !account->second.empty() && account->second != fingerprint(credentials)) {
        return fail(ErrorKind::conflict, "it already has a different password, and tgt allows one "
                                         "per user name: use another name");
    }
    if (used) {
        log::notice("another target uses the CHAP account {}: keeping its password",
                    credentials.user);
        return {};
    }
    // Left over from an earlier run, perhaps with another password. tgt can change none.
    const Status removed = remove(credentials.user);
    return removed ? create(credentials) : removed;
}

void Accounts::forget(const std::vector<std::string>& users) {
    const auto ours = made();
    for (const std::string& user : users) {
        const auto used = is_used(user);
        if (ours.contains(user) && used && !*used) {
            if (const auto removed = remove(user); !removed) {
                log::warning("cannot remove the CHAP account {}: {}", user,
                             removed.error().message);
            }
        }
    }
}

Status Accounts::create(const Credentials& credentials) {
    const auto done = daemon_.ask(
        {.mode = Mode::account,
         .operation = Operation::create,
         .parameters = fmt::format("user={},password={}", credentials.user, credentials.password)});
    if (!done) {
        return fail(done.error());
    }
    // Noted only now: who dies in between leaves an account, and deletes none of somebody else's.
    auto users = made();
    users.insert_or_assign(credentials.user, fingerprint(credentials));
    note(users);
    return {};
}

Status Accounts::remove(const std::string& user) {
    const auto done = daemon_.ask(
        {.mode = Mode::account, .operation = Operation::remove, .parameters = "user=" + user});
    if (!done && done.error().kind != ErrorKind::not_found) {
        return fail(done.error());
    }
    auto users = made();
    users.erase(user);
    note(users);
    return {};
}

Result<bool> Accounts::is_used(std::string_view user) {
    return all_targets(daemon_).map([&](const std::vector<ListedTarget>& all) {
        return std::any_of(all.begin(), all.end(),
                           [&](const ListedTarget& target) { return uses(target, user); });
    });
}

/// A daemon that was started anew has none of the accounts that were made in the one before.
Accounts::Made Accounts::made() const {
    const std::string text = read_file(folder_ / note_file).value_or("");
    const auto all = lines(text);
    if (all.empty() || all.front() != daemon_.incarnation()) {
        return {};
    }
    Made users;
    for (const std::string_view line : std::span(all).subspan(1)) {
        const auto words = split(line);
        if (!words.empty()) {
            users.emplace(words[0], words.size() > 1 ? words[1] : "");
        }
    }
    return users;
}

void Accounts::note(const Made& users) const {
    std::string text = daemon_.incarnation() + "\n";
    for (const auto& [user, password] : users) {
        text += fmt::format("{} {}\n", user, password);
    }
    if (const auto kept = replace_file(folder_ / note_file, text, 0600); !kept) {
        log::warning("CHAP accounts will be left over: {}", kept.error().message);
    }
}

} // namespace twinsite::target::tgt
