// open-iscsi, multipathd and the kernel for one volume, as a directory tree and fake programs.
#pragma once

#include "tests/support/scratch_directory.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/multipath/host.hpp>

#include <gtest/gtest.h>

#include <fstream>
#include <set>

namespace twinsite::testing {

class FakeInitiator final : public process::CommandRunner {
public:
    FakeInitiator(Clock& clock, grant::Client& grants, const std::string& node)
        : host{*this, clock, scratch_.path(), &grants} {
        target.node = node;
        EXPECT_TRUE(multipath::register_target(host, target));
    }

private:
    ScratchDirectory scratch_;

public:
    multipath::Host host;
    multipath::Volume volume{"iqn.2026-11.example:red", 1};
    /// A connection to port 0 always fails.
    multipath::Target target{.iqn = volume.iqn,
                             .portals = {{"127.0.0.1", 3260, 1}, {"127.0.0.2", 3260, 2}},
                             .grants = true,
                             .grant_port = 0,
                             .attribute = "paths"};
    std::set<std::string> reachable{"1",
                                    "2"}; ///< the last digit of the address, also the session ID
    bool queued_write = false;            ///< keeps the map open until queueing is disabled
    bool held_open = false;
    bool multipathd_runs = true;
    bool logout_works = true;
    std::string features = "1 queue_if_no_path";
    std::string write_cache = "write back";
    std::string published;
    std::string command_lines;

    [[nodiscard]] bool has_map() const { return exists(host.root / "sys/block/dm-0"); }
    [[nodiscard]] bool has_session(const std::string& id) const {
        return exists(host.root / session(id));
    }
    [[nodiscard]] std::string node_record() const {
        return read_file(host.root / "var/lib/iscsi/nodes" / volume.iqn / "127.0.0.2,3260,2" /
                         iface())
            .value_or("");
    }
    void fail_session(const std::string& id) const { put(session(id) + "/state", "FAILED"); }

    Result<process::Output> run(const process::Command& command,
                                const Deadline& /*deadline*/) override {
        const std::string line = join(command.argv, " ");
        command_lines += line + "\n";
        const auto has = [&](std::string_view word) {
            return line.find(word) != std::string::npos;
        };
        const bool removes = has("del map") || has("dmsetup remove");
        const bool open = queued_write || held_open;
        if ((has("multipathd") && !multipathd_runs) || (has("--logout") && !logout_works) ||
            (removes && open)) {
            return process::Output{1, "", "failed"};
        }
        if (removes) {
            remove_all(host.root / "sys/block/dm-0");
        } else if (has("--logout")) {
            remove_all(host.root / "sys/class/iscsi_session");
        } else if (has("--op=new")) {
            put("var/lib/iscsi/ifaces/" + iface(), "");
        } else if (has("--login")) {
            for (const std::string& id : reachable) {
                log_in(id);
            }
        } else if (has("fail_if_no_path")) {
            queued_write = false;
        } else if (has("dmsetup")) {
            return process::Output{0, has("table") ? features : open ? "  1\n" : "  0\n", ""};
        }
        return process::Output{0,
                               has("show daemon")     ? "pid 7 idle\n"
                               : has("attrd_updater") ? published
                                                      : "ok\n",
                               ""};
    }

private:
    static std::string session(const std::string& id) {
        return "sys/class/iscsi_session/session" + id;
    }
    [[nodiscard]] std::string iface() const { return "twinsite-" + volume.wwid(); }

    void put(const std::string& file, const std::string& text) const {
        create_directories((host.root / file).parent_path());
        std::ofstream(host.root / file) << text << '\n';
    }

    void log_in(const std::string& id) const {
        const std::string connection = "sys/class/iscsi_connection/connection" + id + ":0/";
        put(connection + "persistent_address", "127.0.0." + id);
        put(connection + "persistent_port", "3260");
        put(session(id) + "/ifacename", iface());
        put(session(id) + "/state", "LOGGED_IN");
        put(session(id) + "/device/target0:0:0/0:0:0:1/wwid", "naa." + volume.wwid().substr(1));
        put(session(id) + "/device/target0:0:0/0:0:0:1/block/sd" + id, "");
        put("sys/block/sd" + id + "/size", "2048");
        put("sys/block/sd" + id + "/holders/dm-0", "");
        put("sys/block/dm-0/size", "2048");
        put("sys/block/dm-0/queue/write_cache", write_cache);
        put("sys/block/dm-0/dm/name", "twinsite_mpatha");
        put("sys/block/dm-0/dm/uuid", "mpath-" + volume.wwid());
        put("dev/dm-0", "");
        create_directories(host.root / "dev/disk/by-id");
        std::error_code present;
        create_symlink("../../dm-0", host.root / volume.device().substr(1), present);
    }
};

} // namespace twinsite::testing
