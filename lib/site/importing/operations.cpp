// What operations said that those of twinsite's resources do not say.
#include "lib/site/importing/working.hpp"
#include "lib/site/model/pacemaker_syntax.hpp"
#include "lib/site/render/cib_parts.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/migration_timeout.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace twinsite::site::importing {

namespace {

/// Whether NAME=VALUE of an operation is how Pacemaker does it anyway, or how it is found.
bool is_usual(std::string_view operation, std::string_view name, std::string_view value) {
    static const std::set<std::string_view> plain{
        "id",   "name",        "interval",       "timeout",
        "role", "description", "record-pending", "interval-origin"};
    if (name == "on-fail") {
        return value == (operation == "stop" ? "fence" : "restart");
    }
    if (name == "enabled") {
        return parse_boolean(value).value_or(true);
    }
    return plain.contains(name) || (name == "start-delay" && milliseconds_in(value) == 0);
}

/// Attributes, and what stands in its sets of values.
Values values_in(const Working& work, const Xml& operation) {
    Values all(operation.attributes.begin(), operation.attributes.end());
    for (const char* set : {"meta_attributes", "instance_attributes"}) {
        for (const auto& [name, value] : work.inventory.references().values(operation, set)) {
            all.emplace(name, value);
        }
    }
    return all;
}

/// Of operations that have none of their own; "" for Pacemaker's.
std::string default_timeout(const Working& work) {
    const Values defaults =
        work.inventory.references().values(work.section("op_defaults"), "meta_attributes");
    const auto timeout = defaults.find("timeout");
    return timeout == defaults.end() ? std::string() : timeout->second;
}

class OperationReport {
public:
    OperationReport(Working& work, const Item& item)
        : work_(work)
        , item_(item) {}

    void run() {
        for (const Xml* operations : item_.operations) {
            for (const Xml& child : operations->children) {
                const Xml& operation = work_.inventory.references().of(child);
                // Its own counts before its template's.
                const bool ours = operation.get("id").starts_with(constraint_prefix);
                if (!ours &&
                    seen_.emplace(operation.get("name"), operation.get("interval")).second) {
                    look(values_in(work_, operation));
                }
            }
        }
        if (item_.is_vm()) {
            times_by_default();
        }
        say();
    }

private:
    Working& work_;
    const Item& item_;
    std::set<std::pair<std::string, std::string>> seen_; ///< names and intervals
    std::set<std::string, std::less<>> timed_;           ///< names with a timeout of their own
    std::vector<std::string> lost_;
    std::vector<std::string> longer_;

    void look(const Values& operation) {
        const auto named = operation.find("name");
        const std::string name = named == operation.end() ? std::string{} : named->second;
        for (const auto& [key, value] : operation) {
            if (!is_usual(name, key, value)) {
                lost_.push_back(fmt::format("{} {}={}", name, key, value));
            }
        }
        const auto timeout = operation.find("timeout");
        if (timeout != operation.end() && item_.is_vm()) {
            timed_.insert(name);
            compare_time(name, timeout->second);
        }
    }

    /// "migrate_from 30min (120s)" where a guest had more time than twinsite's VMs have.
    void compare_time(std::string_view name, std::string_view timeout) {
        static const std::vector<cib::Operation> ours = cib::vm_operations({}, {});
        const auto mine = std::find_if(ours.begin(), ours.end(), [&](const cib::Operation& each) {
            return each.name == name && each.name == "migrate_from";
        });
        const auto time = milliseconds_in(timeout);
        if (mine != ours.end() && time && *time > milliseconds_in(mine->timeout).value_or(0)) {
            longer_.push_back(fmt::format("{} {} ({})", mine->name, timeout, mine->timeout));
        }
    }

    void times_by_default() {
        if (!timed_.contains("migrate_from")) {
            compare_time("migrate_from", default_timeout(work_));
        }
    }

    void say() {
        if (!lost_.empty()) {
            work_.means_less(
                item_.id,
                fmt::format("a topology does not store {}", printable(join(lost_, ", "), 200)),
                "Set it on the operation of twinsite's resource after apply; later runs preserve "
                "it.");
        }
        if (!longer_.empty()) {
            work_.means_less(
                item_.id,
                fmt::format("its timeouts are longer than twinsite's: {}",
                            printable(join(longer_, ", "), 200)),
                "Nothing to do: migrate_from only verifies that the guest has arrived.");
        }
    }
};

} // namespace

void import_times(const Working& work, const Item& item, Vm& vm) {
    std::map<std::string, std::string, std::less<>> said; // its own before its template's
    for (const Xml* operations : item.operations) {
        for (const Xml& child : operations->children) {
            const Values operation = values_in(work, work.inventory.references().of(child));
            const auto name = operation.find("name");
            const auto timeout = operation.find("timeout");
            if (name != operation.end() && timeout != operation.end()) {
                said.emplace(name->second, timeout->second);
            }
        }
    }
    const bool exactly = item.kind.starts_with("ocf:twinsite:");
    const std::string otherwise = default_timeout(work);
    const auto take = [&](std::string_view name, std::int64_t& seconds, std::int64_t most = 86400) {
        const auto found = said.find(name);
        const auto time = milliseconds_in(found == said.end() ? otherwise : found->second);
        const std::int64_t whole =
            time ? std::clamp<std::int64_t>((*time + 999) / 1000, 10, most) : 0;
        if (whole > seconds || (exactly && whole != 0)) {
            seconds = whole;
        }
    };
    take("start", vm.start_timeout);
    take("stop", vm.stop_timeout);
    constexpr std::int64_t fixed_in_earlier_releases = 300;
    const std::int64_t derived = migration_timeout_s(work.topology.migration, vm);
    std::int64_t migration = derived;
    take("migrate_to", migration, longest_migration_timeout_s);
    if (migration != derived && migration != fixed_in_earlier_releases) {
        vm.migration_timeout = migration;
    }
}

void report_operations(Working& work, const Item& item) {
    OperationReport(work, item).run();
}

} // namespace twinsite::site::importing
