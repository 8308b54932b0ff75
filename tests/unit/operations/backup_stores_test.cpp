// Whose backups a destination holds, and what the schedule does when it cannot use it.
#include "tests/unit/operations/fake_storage.hpp"

#include <twinsite/operations/backups.hpp>
#include <twinsite/operations/edited_topology.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using Words = std::vector<std::string>;

class BackupStores : public ::testing::Test {
protected:
    BackupStores() { set_uuid('1'); }

    template <typename Request>
    std::string error_of(const Request& request) {
        return fake.execute(make_operation("test", request)).error.value_or(Error()).message;
    }

    /// Runs the schedule on the next day. Returns the problems that the CIB then has on record.
    Words next_day(bool take_over = false) {
        fake.clock.pause(std::chrono::hours(24));
        error_of(BackupRequest{.scheduled = true, .take_over = take_over});
        Words problems;
        for (const auto& each :
             site::check_backup_schedule(load_topology(fake.env).value(), fake.cluster.cib)) {
            if (each.code == "backup-failed") {
                problems.push_back(each.problem);
            }
        }
        return problems;
    }

    /// The subject and the number of each newest backup.
    Words listing() {
        Words all;
        const auto found = inspect_backups(fake.env, {"", store}, {.list = true}).value();
        for (const auto& each : found.backups) {
            all.push_back(fmt::format("{} {}", each.subject, each.number));
        }
        return all;
    }

    void set_uuid(char digit) {
        std::string xml = read_file(fake.env.path("/etc/web.xml")).value();
        const std::size_t from = xml.find("</name>") + 7;
        xml.replace(from, xml.find("<memory") - from,
                    "<uuid>" + std::string(32, digit) + "</uuid>");
        fake.put("h1", "/etc/web.xml", xml);
    }

    void edit(const Edit& change) {
        fake.put("h1", fake.env.topology_file,
                 change(read_topology_text(fake.env).value()).value());
    }

    /// As a cluster that is built from the same topology has it.
    void forget_everything() {
        for (const auto& fact : site::backup_facts(fake.cluster.cib)) {
            site::set_backup_fact(fake.cluster.cib, fact.first, "");
        }
    }

    /// As an earlier release leaves the store and the CIB.
    void remove_identities() {
        const auto times = site::last_backups(fake.cluster.cib);
        forget_everything();
        site::set_backup_fact(fake.cluster.cib, "last-backup-web", std::to_string(times.at("web")));
        std::filesystem::remove(store + "/vm-web/owner");
    }

    testing::FakeStorage fake;
    std::string store = fake.env.path("/backups");
};

TEST_F(BackupStores, another_cluster_of_that_name_reads_but_writes_only_after_a_takeover) {
    ASSERT_THAT(next_day(), ElementsAre());
    const site::Xml production = fake.cluster.cib;
    forget_everything();
    EXPECT_THAT(next_day(), ElementsAre(HasSubstr("backups of another cluster")));
    EXPECT_THAT(error_of(BackupRequest{"web", store, 1}), HasSubstr("--take-over"));
    EXPECT_THAT(error_of(BackupRequest{.subject = "web", .to = store, .prune_only = true}),
                HasSubstr("--take-over"));
    EXPECT_THAT(listing(), ElementsAre("vm:web 1"));
    EXPECT_EQ(error_of(RestoreRequest{"web", store}), "");
    EXPECT_THAT(next_day(true), ElementsAre());
    EXPECT_THAT(next_day(), ElementsAre());
    EXPECT_THAT(listing(), ElementsAre("vm:web 3"));
    fake.cluster.cib = production; // the newest backup is recent, but not its own
    EXPECT_TRUE(
        fake.execute(make_operation("tick", BackupRequest{.scheduled = true})).findings_remain);
}

TEST_F(BackupStores, an_unmarked_store_is_adopted_only_by_the_cluster_that_recorded_it) {
    ASSERT_THAT(next_day(), ElementsAre());
    remove_identities();
    const site::Xml upgraded = fake.cluster.cib;
    forget_everything();
    EXPECT_THAT(next_day(), ElementsAre(HasSubstr("another cluster")));
    fake.cluster.cib = upgraded;
    EXPECT_THAT(next_day(), ElementsAre());
    remove_identities();
    site::set_backup_fact(fake.cluster.cib, "last-backup-web", "4000000000"); // to another place
    const site::Xml after_manual_backup = fake.cluster.cib;
    EXPECT_THAT(next_day(), ElementsAre());
    remove_identities();
    fake.cluster.cib = after_manual_backup;
    for (const char* node : {"h1", "h2"}) {
        edit(setting({"nodes", node, "addresses", "cluster"},
                     fmt::format(R"(["198.51.100.{}"])", node[1])));
    }
    EXPECT_THAT(next_day(), ElementsAre(HasSubstr("another cluster")));
    EXPECT_THAT(listing(), ElementsAre("vm:web 3"));
}

TEST_F(BackupStores, the_schedule_notices_that_its_backups_have_vanished) {
    ASSERT_THAT(next_day(), ElementsAre());
    std::filesystem::rename(store, store + ".away");
    std::filesystem::create_directory(store);
    EXPECT_THAT(next_day(), ElementsAre(HasSubstr("Mount it")));
    EXPECT_TRUE(std::filesystem::is_empty(store));
    std::filesystem::rename(store + ".away", store);
    EXPECT_THAT(next_day(), ElementsAre());
}

TEST_F(BackupStores, a_manual_backup_notices_a_missing_mount) {
    const std::string disk = fake.env.path("/mnt/disk");
    std::filesystem::create_directories(disk + "/monday");
    std::filesystem::create_directories(disk + "/tuesday");
    fake.mount_point = disk;
    ASSERT_EQ(error_of(BackupRequest{"web", disk + "/monday"}), "");
    fake.mount_point = "/";
    BackupRequest request{"web", disk + "/tuesday"};
    EXPECT_THAT(error_of(request), HasSubstr("was mounted for earlier backups"));
    EXPECT_TRUE(std::filesystem::is_empty(request.to));
    request.take_over = true;
    EXPECT_EQ(error_of(request), "");
    EXPECT_EQ(error_of(BackupRequest{"web", request.to}), "");
}

TEST_F(BackupStores, a_new_vm_neither_gets_nor_prunes_the_backups_of_a_namesake) {
    ASSERT_THAT(next_day(), ElementsAre());
    set_uuid('2');
    fake.fill(0, 'c');
    EXPECT_THAT(error_of(RestoreRequest{"web", store}), HasSubstr("earlier VM of that name"));
    EXPECT_EQ(fake.contents(), "cb");
    EXPECT_EQ(error_of(BackupRequest{.scheduled = true}), ""); // on the same day
    next_day();
    next_day();
    const Words all = listing();
    ASSERT_THAT(all, ElementsAre("vm:web 3", ::testing::MatchesRegex("vm:web@[0-9]+ 1")));
    EXPECT_EQ(error_of(RestoreRequest{split(all[1]).front(), store, 0, {"red/v1"}}), "");
    EXPECT_EQ(fake.contents(), "ca");
}

TEST_F(BackupStores, a_saved_topology_has_no_schedule) {
    ASSERT_THAT(next_day(), ElementsAre());
    ASSERT_TRUE(inspect_backups(fake.env, {"web", store}, {.config_to = fake.env.path("/saved")}));
    fake.env.topology_file = fake.env.path("/saved/topology-without-vms.json");
    EXPECT_EQ(load_topology(fake.env).value().backup.to, "");
}

TEST_F(BackupStores, a_guest_that_cannot_freeze_gets_a_crash_consistent_backup) {
    fake.start_guest();
    fake.failing_verb = "domfsfreeze";
    EXPECT_THAT(next_day(), ElementsAre());
    EXPECT_THAT(fake.reporter.text, HasSubstr("warning: web could not be frozen"));
    EXPECT_EQ(inspect_backups(fake.env, {"web", store}, {.list = true})->backups.at(0).consistency,
              "crash-consistent");
    EXPECT_THAT(error_of(CreateSnapshotRequest{{"web", "monday"}}), HasSubstr("not be frozen"));
}

TEST_F(BackupStores, a_volume_without_a_vm_is_reported_and_can_be_backed_up) {
    const auto findings =
        site::check_backup_schedule(load_topology(fake.env).value(), fake.cluster.cib);
    ASSERT_EQ(findings.size(), 1U);
    EXPECT_EQ(findings[0].code, "volume-not-backed-up");
    EXPECT_EQ(findings[0].problem, "no scheduled backup covers red/v1");
    ASSERT_EQ(error_of(BackupRequest{"red/v1", store}), "");
    EXPECT_TRUE(site::last_backups(fake.cluster.cib).empty());
    fake.fill(0, 'c');
    fake.fill(1, 'c');
    EXPECT_EQ(error_of(RestoreRequest{"red/v1", store}), "");
    EXPECT_EQ(fake.contents(), "cb");
}

TEST_F(BackupStores, a_deleted_vm_returns_with_its_settings_but_overwrites_no_data) {
    edit(setting({"vms", "web", "priority"}, "7"));
    ASSERT_EQ(error_of(DeployRequest()), "");
    ASSERT_THAT(next_day(), ElementsAre());
    RestoreRequest request{"web", store};
    EXPECT_FALSE(is_for_deleted_vm(fake.env, request));
    ASSERT_EQ(error_of(RemoveVmRequest{{"web", "web"}}), "");
    request.recreate = is_for_deleted_vm(fake.env, request);
    fake.fill(0, 'c');
    EXPECT_THAT(error_of(request), HasSubstr("red/v0 exists and holds data"));
    fake.fill(0, '\0');
    ASSERT_EQ(error_of(request), "");
    EXPECT_EQ(fake.contents(), "ab");
    const site::Vm vm = load_topology(fake.env).value().vms.at(0);
    EXPECT_EQ(vm.priority, 7);
    EXPECT_THAT(read_file(vm.config).value(), HasSubstr(std::string(32, '1')));
}

TEST_F(BackupStores, the_schedule_keeps_monthly_backups_beyond_the_newest) {
    edit(setting({"backup", "keep_monthly"}, "3"));
    for (int run = 0; run < 9; ++run) {
        fake.clock.pause(std::chrono::days(run < 5 ? 31 : 0));
        ASSERT_THAT(next_day(), ElementsAre());
    }
    const auto kept = inspect_backups(fake.env, {"web", store}, {.list = true}).value().backups;
    ASSERT_GE(kept.size(), 3U);
    EXPECT_LE(kept.size(), 4U);
    EXPECT_GT(kept.back().time - kept.front().time, 28 * 86400);
    EXPECT_TRUE(
        inspect_backups(fake.env, {"web", store, kept.front().number}, {.verify = true})->status);
}

class BackupSafeguards : public BackupStores {
protected:
    BackupSafeguards() {
        edit(setting({"backup", "offsite"}, R"({"repository_file": "/r", "password_file": "/p"})"));
        edit(setting({"backup", "test"}, R"({"every_days": 7, "check": "/check", "timeout": 9})"));
        fake.put("h1", "/proc/meminfo", "MemAvailable: 999999 kB\n");
        fake.intercept = [this](const Words& argv) -> std::optional<Result<std::string>> {
            if (argv[0] == "restic" || argv[0] == "/check") {
                const std::string& verb =
                    calls.emplace_back(argv[0] == "restic" ? argv[6] : "check");
                return verb == failing ? fail(ErrorKind::internal, "no") : Result<std::string>("");
            }
            if (argv[0] == "qemu-img") { // the overlay is in the directory of the test guest
                guest =
                    std::filesystem::path(argv.back()).parent_path().filename().string().substr(9);
            }
            if (argv[0] == "virsh" && argv[1] == "list" && !guest.empty()) {
                return argv.back() == "--state-running" ? guest : "";
            }
            return {};
        };
    }

    /// Runs the schedule after so many HOURS. Returns the calls of restic and of the check.
    std::string after(int hours) {
        fake.clock.pause(std::chrono::hours(hours));
        calls.clear();
        guest.clear();
        error_of(BackupRequest{.scheduled = true, .mount = [](const auto&, const auto&) {
                                   return std::make_shared<int>();
                               }});
        calls.erase(std::unique(calls.begin(), calls.end()), calls.end());
        return join(calls, " ");
    }

    Words codes(int days_later = 0) {
        Words all;
        for (const auto& each :
             site::check_backup_safeguards(load_topology(fake.env).value(), fake.cluster.cib,
                                           fake.env.unix_time_ms() / 1000 + days_later * 86400L)) {
            all.push_back(each.code);
        }
        return all;
    }

    Words calls;
    std::string failing;
    std::string guest;
};

TEST_F(BackupSafeguards, each_backup_is_copied_once_and_one_is_tested_each_week) {
    EXPECT_THAT(codes(), ElementsAre("restore-test-overdue", "offsite-copy-overdue"));
    EXPECT_EQ(after(24), "cat backup unlock forget check");
    EXPECT_EQ(after(0), "");
    EXPECT_THAT(codes(), ElementsAre());
    EXPECT_THAT(codes(3), ElementsAre("offsite-copy-overdue"));
    edit(setting({"backup", "offsite", "append_only"}, "true"));
    EXPECT_EQ(after(24), "cat backup");
    EXPECT_EQ(after(6 * 24), "cat backup check");
}

TEST_F(BackupSafeguards, a_failed_copy_is_retried_and_costs_no_backup_and_no_snapshot) {
    failing = "backup";
    EXPECT_EQ(after(24), "cat backup check");
    EXPECT_THAT(codes(), ElementsAre("offsite-copy-failed", "offsite-copy-overdue"));
    EXPECT_THAT(listing(), ElementsAre("vm:web 1"));
    failing.clear();
    EXPECT_EQ(after(0), "cat backup unlock forget");
    EXPECT_THAT(codes(), ElementsAre());
}

TEST_F(BackupSafeguards, a_failed_test_is_repeated_after_the_next_backup) {
    failing = "check";
    after(24);
    EXPECT_THAT(codes(), ElementsAre("restore-test-failed"));
    EXPECT_EQ(after(0), "");
    failing.clear();
    fake.put("h1", "/proc/meminfo", "MemAvailable: 9999 kB\n");
    EXPECT_EQ(after(24), "cat backup unlock forget");
    EXPECT_THAT(site::backup_facts(fake.cluster.cib)[site::restore_failure_fact("web")],
                HasSubstr("9 MiB of memory available"));
    fake.put("h1", "/proc/meminfo", "MemAvailable: 999999 kB\n");
    after(24);
    EXPECT_THAT(codes(), ElementsAre());
}

} // namespace
} // namespace twinsite::operations
