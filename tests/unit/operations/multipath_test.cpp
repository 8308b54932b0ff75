#include "lib/operations/provision/image.hpp"
#include "lib/operations/provision/vm_hotplug.hpp"
#include "lib/operations/storage/multipath.hpp"
#include "tests/unit/grant/fake_service.hpp"
#include "tests/unit/operations/fake_storage.hpp"

#include <twinsite/deploy/multipath_files.hpp>
#include <twinsite/multipath/configuration.hpp>
#include <twinsite/operations/edited_topology.hpp>
#include <twinsite/operations/exports.hpp>
#include <twinsite/operations/grants.hpp>
#include <twinsite/site/hardware_edit.hpp>

#include <gmock/gmock.h>

#include <algorithm>

namespace twinsite::operations {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

/// Hosts with two fabrics and the initiator's packages. The LUN green is yet to be added.
class InitiatorHosts : public twinsite::testing::FakeStorage {
public:
    std::map<std::string, process::Output> replies; ///< by the start of "NODE COMMAND"
    std::map<std::string, std::string> loaded;      ///< multipathd's configuration, by node
    std::set<std::string> enabled;
    Words disk_events; ///< of the helper and virsh, in order
    std::string failing_verb;

    explicit InitiatorHosts(bool with_grants = false) {
        for (const char* node : {"h1", "h2"}) {
            put(node, "/sbin/iscsid", "");
            put(node, "/sbin/multipathd", "");
        }
        nodes.on_request = [this, plain = nodes.on_request](const auto& node, auto request) {
            const auto program = request.run;
            if (program && program->argv[0] == "blockdev" && program->argv[1] == "--getss") {
                request.run.reset();
            }
            deploy::Answer answer = plain(node, request).value();
            answer.report.inventory.interfaces.push_back(
                {"eth1", false, {"198.51.100." + node.substr(1) + "/24"}});
            if (program) {
                answer.output.out += initiator_output(node, program->argv);
                for (const auto& [start, output] : replies) {
                    if ((node + " " + join(program->argv, " ")).starts_with(start)) {
                        answer.output = output;
                    }
                }
            }
            return answer;
        };
        nodes.on_session = [this, open = nodes.on_session](const std::string& node) {
            const auto inner = std::make_shared<Session>(open(node).value());
            return Session::over(node, [this, inner](const Words& request) {
                return record(request).and_then([&] { return inner->ask(request); });
            });
        };
        if (with_grants) {
            const Edit edit = setting({"luns", "red", "target", "grant_volume"}, R"("v1")");
            put("h1", env.topology_file, edit(read_topology_text(env).value()).value());
        }
    }

    /// The error message, or "".
    template <typename Request>
    std::string attempt(const Request& request) {
        return execute(make_operation("other", request)).error.value_or(Error()).message;
    }

    static AddLunRequest green() {
        return {{"green", "s1", 64, "", {}},
                {},
                {"h1=192.0.2.1,h2=192.0.2.2", "h1=198.51.100.1,h2=198.51.100.2"}};
    }

    void add_green() {
        EXPECT_EQ(attempt(green()), "") << reporter.text;
        cluster.state.resources["mirror_green"].running = {{"h1", false}, {"h2", true}};
        cluster.state.resources["portals_green"].running = {{"h1"}, {"h2"}};
    }

    void restart_with_failover_settings() {
        EXPECT_EQ(attempt(FixVmRequest{{"web"}}), "");
        start_guest();
    }

    site::Topology topology() { return load_topology(env).value(); }

private:
    Status record(const Words& request) {
        if (request.size() < 5 || request[0] != "run") {
            return {};
        }
        const std::string& verb = request[4];
        if (request[3] == multipath_helper || verb == "blockcopy" || verb == "resume" ||
            verb.ends_with("tach-device")) {
            disk_events.push_back(verb);
        }
        if (verb == failing_verb) {
            return fail(ErrorKind::internal, "injected");
        }
        if (verb == "attach-device") {
            guest->ensure("devices").add(cluster::parse_xml(request[2]).value());
        } else if (verb == "detach-device") {
            site::remove_hardware(*guest, "disk", "vdb");
        }
        return {};
    }

    std::string initiator_output(const std::string& node, const Words& argv) {
        const std::string line = join(argv, " ");
        std::string out;
        if (line.starts_with("systemctl enable")) {
            enabled.insert(node + argv.back());
        } else if (line.starts_with("systemctl show")) {
            out = enabled.contains(node + argv.back())
                      ? "LoadState=loaded\nActiveState=active\nUnitFileState=enabled\n"
                      : "LoadState=loaded\nActiveState=inactive\nUnitFileState=disabled\n";
        } else if (line == "multipathd reconfigure") {
            loaded[node] = read_file(on(node, multipath::daemon_file)).value();
        } else if (line == "multipathd show config") {
            out = loaded[node];
        } else if (line.ends_with("pv_name vg0")) {
            out = "  /dev/sdb\n";
        } else if (line.starts_with("blockdev --getss")) {
            out = join(Words(argv.size() - 2, "512"), "\n");
        } else if (argv.back() == multipath::udev_file) {
            for (const char* path :
                 {deploy::multipath_main_file, multipath::daemon_file, multipath::udev_file}) {
                const std::string text = read_file(on(node, path)).value_or("");
                for (const std::string_view each : lines(text)) {
                    out += fmt::format("{}{}{}\n", path, '\0', each);
                }
            }
        }
        return out;
    }
};

template <typename Request>
void expect_multipath_contract(const std::function<void(InitiatorHosts&)>& prepare,
                               const Request& request) {
    twinsite::testing::expect_operation_contract([&] {
        const auto hosts = std::make_shared<InitiatorHosts>(true);
        prepare(*hosts);
        return twinsite::testing::OperationCase{hosts, make_operation("tested", request), [hosts] {
                                                    return hosts->state() + hosts->loaded["h2"] +
                                                           std::to_string(hosts->enabled.size());
                                                }};
    });
}

TEST(MultipathSetup, keeps_the_operation_contract) {
    expect_multipath_contract([](InitiatorHosts&) {}, InitiatorHosts::green());
}

TEST(MultipathSetup, is_done_once_and_keeps_the_administrators_file) {
    InitiatorHosts hosts(true);
    EXPECT_THAT(hosts.nodes.log, Not(Contains(HasSubstr("multipathd"))));
    const std::string own = "defaults {\n user_friendly_names no\n}\n";
    hosts.put("h2", deploy::multipath_main_file, own);
    hosts.add_green();
    EXPECT_THAT(hosts.reporter.text, HasSubstr("/etc/multipath.conf is kept"));
    EXPECT_EQ(read_file(hosts.on("h2", deploy::multipath_main_file)), own);
    EXPECT_THAT(hosts.loaded["h2"], HasSubstr(R"(no_path_retry "queue")"));
    EXPECT_EQ(hosts.topology().lun("green")->portals().size(), 4U);
    EXPECT_TRUE(hosts.preview(make_operation("again", DeployRequest())).steps.empty());
    hosts.loaded["h2"].clear();
    EXPECT_EQ(hosts.attempt(DeployRequest()), "");
    EXPECT_EQ(hosts.loaded["h2"], hosts.loaded["h1"]);
    EXPECT_EQ(hosts.attempt(RemoveLunRequest{{"green", "green"}}), "");
    EXPECT_THAT(site::to_text(hosts.cluster.cib), Not(HasSubstr("green")));
}

TEST(MultipathSetup, names_an_unsuitable_host_and_changes_nothing) {
    const std::map<std::string, std::function<void(InitiatorHosts&)>> cases{
        {"install the package multipath-tools",
         [](auto& hosts) { remove(hosts.on("h2", "/sbin/multipathd")); }},
        {"iscsid.service is masked",
         [](auto& hosts) { hosts.replies["h2 systemctl show"].out = "LoadState=masked"; }},
        {"4096 bytes for /dev/vg0/green on h2",
         [](auto& hosts) { hosts.replies["h2 blockdev --getss /dev/sdb"].out = "4096"; }},
        {"was not written by twinsite",
         [](auto& hosts) { hosts.put("h2", multipath::daemon_file, "# mine\n"); }},
        {"/etc/multipath.conf sets no_path_retry",
         [](auto& hosts) {
             hosts.put("h2", deploy::multipath_main_file, "overrides {\nno_path_retry fail\n}");
         }},
        {"Input/output error",
         [](auto& hosts) { hosts.replies["h2 env LC_ALL=C grep"].err = "Input/output error"; }},
        {"upgrade that node first",
         [](auto& hosts) { hosts.replies["h2 twinsite names"].exit_code = 2; }}};
    for (const auto& [expected, spoil] : cases) {
        InitiatorHosts hosts;
        spoil(hosts);
        const std::string before = hosts.state();
        const std::string error = hosts.attempt(InitiatorHosts::green());
        EXPECT_NE(error, "");
        EXPECT_THAT(error + hosts.reporter.text, HasSubstr(expected));
        EXPECT_EQ(hosts.state(), before);
    }
}

TEST(MultipathSetup, rejects_wrong_portals) {
    InitiatorHosts hosts;
    for (const auto& [portals, expected] : std::map<std::string, std::string>{
             {"", "NODE=ADDRESS"},
             {"192.0.2.1,192.0.2.2", "NODE=ADDRESS"},
             {"h1=192.0.2.1,h1=192.0.2.2", "NODE=ADDRESS"},
             {"h1=192.0.2.1,h9=192.0.2.2", "h9"},
             {"h1=192.0.2.1,h2=0.0.0.0", "unspecified"},
             {"h1=192.0.2.1,h2=192.0.2.1", "twice"},
             {"h1=192.0.2.1,h2=192.0.2.9", "no interface has the portal address 192.0.2.9"}}) {
        AddLunRequest request = InitiatorHosts::green();
        request.portals = {portals};
        const std::string error = hosts.attempt(request);
        EXPECT_THAT(error + hosts.reporter.text, HasSubstr(expected));
        EXPECT_EQ(hosts.topology().luns.size(), 1U);
    }
}

TEST(MultipathDisks, move_between_the_kinds) {
    InitiatorHosts hosts;
    hosts.add_green();
    hosts.start_guest();
    EXPECT_THAT(hosts.attempt(MoveDiskRequest{"web", "green"}), HasSubstr("cache='none'"));
    hosts.restart_with_failover_settings();
    hosts.failing_verb = "blockcopy";
    EXPECT_THAT(hosts.attempt(MoveDiskRequest{"web", "green"}), HasSubstr("stays on its old disk"));
    EXPECT_THAT(std::exchange(hosts.disk_events, {}),
                ElementsAre("acquire", "blockcopy", "release"));
    hosts.failing_verb = "none";
    ASSERT_EQ(hosts.attempt(MoveDiskRequest{"web", "green"}), "");
    EXPECT_THAT(std::exchange(hosts.disk_events, {}),
                ElementsAre("acquire", "blockcopy", "resume"));
    EXPECT_THAT(read_file(hosts.on("h2", "/etc/web.xml")).value(), HasSubstr("dm-uuid-mpath-3"));
    ASSERT_EQ(hosts.attempt(MoveDiskRequest{"web", "red/v1"}), "");
    EXPECT_THAT(hosts.disk_events, ElementsAre("blockcopy", "resume", "release"));
}

/// A guest whose block copy reports PROGRESS, and becomes ready only with synchronous writes or
/// some time after a pause.
class BusyGuestHosts : public InitiatorHosts {
public:
    bool synchronous = false;
    std::string progress = "cur=67108864 end=67174400";

    explicit BusyGuestHosts(const char* discard) {
        start_guest();
        site::disk_called(*guest, "vda")->ensure("driver").set("discard", discard);
        nodes.on_session = [this, open = nodes.on_session](const std::string& node) {
            const auto inner = std::make_shared<Session>(open(node).value());
            return Session::over(
                node, [this, inner](const Words& request) { return relay(*inner, request); });
        };
    }

private:
    Result<Words> relay(Session& inner, const Words& request) {
        const auto has = [&](const char* word) { return std::ranges::count(request, word) > 0; };
        EXPECT_TRUE(ready_ || !has("--pivot"));
        Words reply = TRY(inner.ask(request));
        synchronous |= has("--synchronous-writes");
        if (has("blockcopy") || has("--raw")) {
            ready_ = synchronous || paused;
            site::disk_called(*guest, "vda")->ensure("mirror").set("ready", ready_ ? "yes" : "no");
        }
        if (has("--raw")) {
            std::ranges::replace_if(
                reply, [](const std::string& word) { return word.starts_with("Capacity"); },
                progress);
        }
        return reply;
    }

    bool ready_ = false;
};

TEST(BusyDiskMove, writes_synchronously_only_without_discards) {
    for (const bool unmap : {false, true}) {
        BusyGuestHosts hosts(unmap ? "unmap" : "ignore");
        EXPECT_EQ(hosts.attempt(MoveDiskRequest{"web", "red/v1"}), "");
        EXPECT_EQ(hosts.synchronous, !unmap);
        EXPECT_FALSE(hosts.paused);
    }
}

TEST(BusyDiskMove, is_aborted_if_the_copy_cannot_catch_up) {
    BusyGuestHosts hosts("unmap");
    hosts.progress = "cur=9000000000 end=9060000000";
    const std::string error = hosts.attempt(MoveDiskRequest{"web", "red/v1"});
    EXPECT_THAT(error, HasSubstr("writes faster"));
    EXPECT_THAT(error, HasSubstr("stays on its old disk"));
}

/// Lets CHANGE replace the output of each program that runs in a session.
void intercept(InitiatorHosts& hosts,
               const std::function<void(const std::string& line, std::string& output)>& change) {
    hosts.nodes.on_session = [change, open = hosts.nodes.on_session](const std::string& node) {
        const auto inner = std::make_shared<Session>(open(node).value());
        return Session::over(node, [change, inner](const Session::Words& request) {
            auto reply = inner->ask(request);
            if (reply && request[0] == "run") {
                change(join(request, " "), reply->front());
            }
            return reply;
        });
    };
}

TEST(BusyDiskMove, waits_for_as_long_as_the_destination_is_being_zeroed) {
    for (const bool zeroes : {true, false}) {
        BusyGuestHosts hosts("unmap");
        const std::string nearly_done = std::exchange(hosts.progress, "cur=0 end=0");
        const Deadline zeroed = hosts.env.deadline(std::chrono::minutes(25));
        int sectors = 0;
        intercept(hosts, [&](const std::string& line, std::string& output) {
            if (line.ends_with("/sys/block/drbd1/stat")) {
                ++sectors;
                output = fmt::format("1 0 {} 0 1 0 {} 0 0 0 0\n", sectors, zeroes ? sectors : 0);
            }
            hosts.progress = zeroed.passed(hosts.clock) ? nearly_done : hosts.progress;
        });
        const std::string error = hosts.attempt(MoveDiskRequest{"web", "red/v1"});
        EXPECT_EQ(error.empty(), zeroes) << error;
        EXPECT_EQ(error.find("no progress") == std::string::npos, zeroes) << error;
    }
}

TEST(MultipathDisks, a_thin_destination_needs_room_for_the_whole_disk) {
    constexpr std::int64_t gib = std::int64_t{1} << 30;
    InitiatorHosts hosts;
    hosts.add_green();
    hosts.restart_with_failover_settings();
    hosts.failing_verb = "blockcopy";
    std::string volumes = fmt::format("LVM2_LV_FULL_NAME=vg0/thin|LVM2_LV_SIZE={}|"
                                      "LVM2_DATA_PERCENT=1|LVM2_CHUNK_SIZE=65536\n",
                                      10 * gib);
    for (const char* name : {"v0", "v1", "green"}) {
        volumes += fmt::format("LVM2_LV_PATH=/dev/vg0/{0}|LVM2_LV_NAME={0}|LVM2_VG_NAME=vg0|"
                               "LVM2_SEGTYPE=thin|LVM2_POOL_LV=thin|LVM2_LV_ATTR=Vwi-aotz--|"
                               "LVM2_DISCARDS=passdown|LVM2_DATA_PERCENT=1|LVM2_LV_SIZE={1}\n",
                               name, 24 * gib);
    }
    intercept(hosts, [&](const std::string& line, std::string& output) {
        if (line.find(" lvs ") != std::string::npos) {
            output = volumes;
        } else if (line.find("domblkinfo") != std::string::npos) {
            output = fmt::format("Capacity: {}", 24 * gib);
        } else if (line.ends_with("/size")) {
            output = std::to_string(24 * gib / 512);
        }
    });
    EXPECT_THAT(hosts.attempt(MoveDiskRequest{"web", "green"}), HasSubstr("not enough space"));
    EXPECT_THAT(hosts.disk_events, Not(Contains("blockcopy")));
    EXPECT_THAT(hosts.attempt(MoveDiskRequest{"web", "red/v1"}), HasSubstr("injected"));
}

TEST(MultipathDisks, grow_on_the_host_only_after_both_targets) {
    InitiatorHosts hosts;
    hosts.add_green();
    hosts.restart_with_failover_settings();
    ASSERT_EQ(hosts.attempt(MoveDiskRequest{"web", "green"}), "");
    const site::Topology topology = hosts.topology();
    const NamedDisk disk = find_disk(topology, "green").value();
    hosts.replies["h1 dmsetup"].out = "0 16 flakey 7:0 0 0 1";
    hosts.replies["h2 dmsetup"].out = "0 32 linear 147:2 0";
    EXPECT_FALSE(resize_multipath_volume(hosts.env, topology, disk, 16384));
    EXPECT_THAT(hosts.disk_events, Not(Contains("resize")));
    hosts.replies["h1 dmsetup"].out = "0 32 flakey 7:0 0 0 1";
    EXPECT_TRUE(resize_multipath_volume(hosts.env, topology, disk, 16384));
    EXPECT_EQ(hosts.disk_events.back(), "resize");
}

TEST(MultipathDisks, hot_plug_and_grant_recovery_run_on_the_host) {
    InitiatorHosts hosts(true);
    hosts.add_green();
    hosts.start_guest();
    const site::Topology topology = hosts.topology();
    const NamedDisk disk = find_disk(topology, "green/data").value();
    const HardwareGoal without{*hosts.guest, {{"disk", "vdb"}}};
    HardwareGoal with = without;
    site::add_disk(with.domain, {}, topology, *disk.lun, *disk.volume);
    const auto service = std::make_shared<twinsite::testing::FakeGrantService>();
    Session host = hosts.nodes.open_session("h1").value();
    EXPECT_TRUE(hotplug(hosts.env, host, *service, topology, with).value().empty());

    hosts.replies["h1 virsh"].out = site::to_text(*hosts.guest);
    for (const auto& [standing, adoptions] : {std::pair("held", 0), {"missing", 1}}) {
        hosts.replies["h1 twinsite-multipath standing"].out = standing;
        EXPECT_EQ(
            hosts.attempt(RecoverGrantsRequest{"iqn.2026-11.com.example:green", false, service}),
            "");
        EXPECT_EQ(std::ranges::count(hosts.nodes.log, "h1$ twinsite-multipath adopt web"),
                  adoptions);
    }
    EXPECT_TRUE(hotplug(hosts.env, host, *service, topology, without).value().empty());
    EXPECT_THAT(hosts.disk_events,
                ElementsAre("acquire", "attach-device", "detach-device", "release"));
}

TEST(MultipathDisks, an_import_uses_a_working_fabric_of_the_promoted_node) {
    InitiatorHosts hosts;
    hosts.add_green();
    int attempts = 0;
    hosts.nodes.on_program = [&](const std::string&, const deploy::Program& program) {
        ++attempts;
        return program.argv.back().find("198.51.100.2:3260") == std::string::npos
                   ? process::Output{1, "", "No route to host"}
                   : process::Output{0, R"({"virtual-size": 4096})", ""};
    };
    const site::Topology topology = hosts.topology();
    EXPECT_EQ(probe_volume(hosts.env, find_disk(topology, "green").value(), "web", false), 4096);
    EXPECT_EQ(attempts, 2);
}

constexpr const char* exported_to = "iqn.2026-11.com.example:db1";

TEST(VolumeExport, keeps_the_operation_contract) {
    const ExportVolumeRequest request{.name = "green/data", .initiator = exported_to, .vm = "web"};
    expect_multipath_contract(&InitiatorHosts::add_green, request);
    expect_multipath_contract(
        [&](InitiatorHosts& hosts) {
            hosts.add_green();
            EXPECT_EQ(hosts.attempt(request), "");
        },
        UnexportVolumeRequest{"green/data", exported_to});
}

TEST(VolumeExport, generates_one_password_and_never_prints_it) {
    InitiatorHosts hosts(true);
    hosts.add_green();
    const site::Topology before = hosts.topology();
    ASSERT_EQ(hosts.attempt(ExportVolumeRequest{"green/data", exported_to}), "");
    const std::string file = hosts.topology().lun("green")->target.clients.at(0).chap_secret_file;
    const std::string password = read_secret_file(hosts.on("h2", file)).value();
    EXPECT_EQ(password.size(), 16U);
    EXPECT_THAT(hosts.reporter.text,
                HasSubstr("'192.0.2.1:3260' '198.51.100.1:3260' '192.0.2.2:3260'"));
    for (const char* system : {"esxi", "windows"}) {
        const ExportVolumeRequest again{"green/data", "iqn.2026-11.com.example:DB1", system};
        EXPECT_FALSE(hosts.preview(make_operation("export", again)).error);
        EXPECT_THAT(std::exchange(hosts.reporter.results["export"], ""), HasSubstr("UNTESTED"));
    }
    EXPECT_THAT(hosts.reporter.text + join(hosts.nodes.log, " ") + site::to_text(hosts.cluster.cib),
                Not(HasSubstr(password)));
    EXPECT_THAT(hosts.attempt(RemoveVolumeRequest{{"green/data", "green/data"}}),
                HasSubstr("exported"));
    std::filesystem::remove(file);
    EXPECT_THAT(hosts.attempt(ExportVolumeRequest{"green/data", exported_to}),
                HasSubstr("cannot read the CHAP password"));
    EXPECT_EQ(hosts.attempt(UnexportVolumeRequest{"green/data", exported_to}), "");
    EXPECT_TRUE(hosts.topology() == before);
    EXPECT_FALSE(exists(hosts.on("h2", file)));
    EXPECT_EQ(hosts.attempt(ExportVolumeRequest{"green/data", exported_to}), "");
    EXPECT_NE(read_secret_file(hosts.on("h2", file)).value(), password);
}

TEST(VolumeExport, a_shared_disk_gets_reservations_and_a_placement_rule) {
    InitiatorHosts hosts(true);
    ASSERT_EQ(hosts.attempt(AddVolumeRequest{"red/shared", 64}), "");
    ASSERT_EQ(
        hosts.attempt(ExportVolumeRequest{
            .name = "red/shared", .initiator = exported_to, .vm = "web", .reservations = true}),
        "");
    EXPECT_THAT(hosts.reporter.text, HasSubstr("for portal in '192.0.2.101:3260';"));
    EXPECT_THAT(hosts.reporter.text, HasSubstr("no_path_retry \"queue\""));
    EXPECT_THAT(hosts.topology().luns[0].target.reservation_volumes, ElementsAre("shared"));
    EXPECT_THAT(hosts.topology().anti_affinity,
                ElementsAre(site::AntiAffinity{"shared-red-2", {"web"}, false, true}));
    EXPECT_EQ(hosts.attempt(UnexportVolumeRequest{"red/shared", exported_to}), "");
    EXPECT_TRUE(hosts.topology().anti_affinity.empty());
    EXPECT_EQ(hosts.attempt(RemoveVolumeRequest{{"red/shared", "red/shared"}}), "");
}

TEST(VolumeExport, refuses_bad_requests) {
    InitiatorHosts hosts(true);
    hosts.add_green();
    hosts.put("h1", "/short", "example\n");
    const std::string before = hosts.state();
    for (const auto& [expected, request] : std::map<std::string, ExportVolumeRequest>{
             {"web uses red/v0", {"red/v0", exported_to}},
             {"grant record", {"green/reserved", exported_to}},
             {"printable ASCII", {"green/data", "iqn.2026-11.com.example:a b"}},
             {"apostrophe", {"green/data", exported_to, "linux", "o'neill"}},
             {"commas", {"green/data", exported_to, "linux", "a,b"}},
             {"cannot read", {"green/data", exported_to, "linux", "", hosts.on("h1", "/none")}},
             {"12 to 16", {"green/data", exported_to, "windows", "", hosts.on("h1", "/short")}},
             {"no VM", {.name = "green/data", .initiator = exported_to, .vm = "nobody"}},
             {"reservations",
              {.name = "green/data", .initiator = exported_to, .reservations = true}}}) {
        EXPECT_THAT(hosts.attempt(request), HasSubstr(expected));
    }
    EXPECT_THAT(hosts.attempt(UnexportVolumeRequest{"green/data", exported_to}),
                HasSubstr("not exported"));
    EXPECT_EQ(hosts.state(), before);
}

} // namespace
} // namespace twinsite::operations
