// The mirror agent among fakes of all that it uses.
#pragma once

#include "agents/mirror/mirror_agent.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/unit/mirror/fake_mirror.hpp"

#include <gtest/gtest.h>

#include <functional>

namespace twinsite::mirror::agent_test {

class FakeScore final : public PromotionScore {
public:
    std::vector<std::string> published;
    bool reachable = true;
    std::optional<Deadline> until; ///< the last one

    Status publish(const std::string& score, const Deadline& deadline) override {
        published.push_back(score);
        until = deadline;
        return answer();
    }
    Status withdraw(const Deadline& /*deadline*/) override {
        published.emplace_back("withdrawn");
        return answer();
    }
    bool is_published(const std::string& score, const Deadline& /*deadline*/) override {
        return reachable && !published.empty() && published.back() == score;
    }

private:
    [[nodiscard]] Status answer() const {
        return reachable ? Status{} : fail(ErrorKind::unreachable, "no cluster here");
    }
};

class FakeCaretaker final : public Caretaker {
public:
    std::vector<std::string> warnings;
    std::string refusal;
    std::string held;
    bool accepted = false;
    bool failing_over = false;
    std::function<bool()> membership_pending = [] { return false; };
    std::vector<std::string> notes;
    std::function<void(const Deadline&)> meanwhile = [](const Deadline&) {};

    std::vector<std::string> look_after(const Observation& /*seen*/, const Assessment& /*now*/,
                                        const Deadline& deadline) override {
        meanwhile(deadline);
        return warnings;
    }
    bool must_be_told_anew(const std::string& /*reason*/) override { return false; }
    std::string held_back(const Observation& seen, const Deadline& /*deadline*/) override {
        return in_touch(seen) ? "" : held;
    }
    void withdraw(const Deadline& /*deadline*/) override { notes.emplace_back("withdrawn"); }
    void note_role(Role role, const Deadline& /*deadline*/) override {
        notes.emplace_back(to_string(role));
    }
    bool loss_is_accepted(const Deadline& /*deadline*/) override { return accepted; }
    [[nodiscard]] bool awaits_membership(const Observation& /*seen*/) const override {
        return membership_pending();
    }
    [[nodiscard]] bool is_failing_over() const override { return failing_over; }
    std::string take_refusal() override { return refusal; }
    void note_options(const Options& options) override { noted = options; }
    [[nodiscard]] bool knows_options(const Observation&) const override {
        return noted.has_value();
    }

    std::optional<Options> noted;
};

class FakeWatcher final : public LinkWatcher {
public:
    bool watching = false;

    Status keep_watching() override {
        watching = true;
        return {};
    }
    Status end(const Deadline& /*deadline*/) override {
        watching = false;
        return {};
    }
};

class MirrorActions : public ::testing::Test {
protected:
    MirrorActions() { drbd.when_up = testing::FakeMirror::connected(); }

    MirrorAgent agent(Milliseconds timeout = Milliseconds(20000)) {
        return {settings,
                {drbd, score, caretaker, watcher, clock,
                 [](int) { return std::vector<std::string>{"qemu (pid 7)"}; },
                 [this](int, const Deadline&) { unused_above = false; },
                 [](Error&, const Deadline&) { return false; },
                 [this](ocf::ExitCode code) { fallback = code; }},
                Deadline::after(clock, timeout)};
    }
    [[nodiscard]] Milliseconds elapsed() const {
        return std::chrono::duration_cast<Milliseconds>(clock.now() - begin);
    }

    Settings settings{.resource = "red"};
    bool unused_above = false; ///< something lies on the device that nobody uses
    std::optional<ocf::ExitCode> fallback;
    testing::FakeClock clock;
    TimePoint begin = clock.now();
    testing::FakeMirror drbd;
    FakeScore score;
    FakeCaretaker caretaker;
    FakeWatcher watcher;
};

} // namespace twinsite::mirror::agent_test
