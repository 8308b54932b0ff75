// LIO on a model of its tree, with a target that is wanted.
#pragma once

#include "tests/support/fake_clock.hpp"
#include "tests/support/fake_lio_tree.hpp"

#include <twinsite/target/lio.hpp>
#include <twinsite/target/specification.hpp>

#include <gtest/gtest.h>

#include <functional>

namespace twinsite::target {

inline constexpr const char* red = "iqn.2026-11.example:red";

class Devices final : public BackingInspector {
public:
    std::string number{}; ///< "": "147:" and the path's last digit
    bool read_only = false;
    unsigned sector = 512;
    std::map<std::string, std::string> files{}; ///< path and inode
    bool gone = false;

    Result<Backing> inspect(const std::string& path) override {
        if (gone || path.empty()) {
            return fail(ErrorKind::not_found, path + ": No such file or directory");
        }
        if (const auto file = files.find(path); file != files.end()) {
            return Backing{.kind = Backing::Kind::file, .bytes = 4096, .inode = file->second};
        }
        return Backing{.kind = Backing::Kind::block,
                       .device_number = number.empty() ? std::string("147:") + path.back() : number,
                       .read_only = read_only,
                       .sector = sector};
    }
    Status check_free(const std::string&) override { return {}; }
    std::string thin{};
    bool is_thin(const std::string& path) override { return path == thin; }
    std::vector<std::string> held{};
    std::function<void()> before_holders = [] {};
    bool asked = false;
    std::vector<std::string> holders(const std::string&) override {
        asked = true;
        before_holders();
        return held;
    }
};

class Kernel final : public LioSupport {
public:
    LioState at = LioState::ready;
    bool can_load = true;

    LioState state() override { return at; }
    Status prepare() override {
        if (!can_load) {
            return fail(ErrorKind::not_installed, "kernel module target_core_mod cannot be loaded");
        }
        return reveal();
    }
    Status reveal() override {
        at = LioState::ready;
        return {};
    }
};

class LioTest : public ::testing::Test {
protected:
    LioTest() {
        wanted.iqn = red;
        wanted.luns = parse_luns("0=/dev/drbd0 3=/dev/drbd1").value();
        wanted.portals = parse_portals("192.0.2.1:3260 [2001:db8::1]:3260").value();
        wanted.initiators = parse_initiators("iqn.x:a iqn.x:b").value();
        wanted.incoming = {"user", "geheim123456"};
        EXPECT_TRUE(complete_identities(wanted, "", "", ""));
    }

    static void ignore(const std::string&) {}
    Status start() { return lio.start(wanted, ignore); }
    Status stop() { return lio.stop(red, ignore); }
    std::vector<std::string> differences_now() {
        const auto found = lio.observe(wanted);
        EXPECT_TRUE(found);
        EXPECT_EQ(found->presence, Presence::ours);
        return differences(wanted, *found);
    }

    /// What an initiator that tries to log in right now would meet.
    [[nodiscard]] bool reachable() const {
        for (const std::string& line : tree.content()) {
            if (line.find("/np/") != std::string::npos) {
                return true;
            }
        }
        return false;
    }

    testing::FakeLioTree tree;
    Devices devices;
    Kernel kernel;
    testing::FakeClock clock;
    Deadline deadline = Deadline::after(clock, Milliseconds(20'000));
    Lio lio{tree, devices, kernel, clock, deadline};
    Specification wanted;
    const std::vector<std::string> empty = testing::FakeLioTree().content();
};

} // namespace twinsite::target
