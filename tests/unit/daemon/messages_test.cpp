// What reaches the daemon: agents' messages, the kernel's and DRBD's words, its command line.
#include "tests/support/scratch_directory.hpp"
#include "twinsited/kernel_events.hpp"
#include "twinsited/mailbox.hpp"
#include "twinsited/options.hpp"

#include <twinsite/base/text.hpp>

#include <gtest/gtest.h>
#include <unistd.h>

namespace twinsite::daemon {
namespace {

using namespace std::chrono_literals;

const Message full{.kind = Message::Kind::end,
                   .sent = TimePoint(5s),
                   .agent = "vm",
                   .resource = "vm_a",
                   .action = "monitor",
                   .time = 12ms,
                   .exit_code = 190,
                   .parameters = {{"config", "/a b\n=c"}, {"empty", ""}},
                   .guest = Guest{"qemu:///system", "1", 7, "/run/a.xml",
                                  Proof{{{"/a", "1:2"}}, {3260, 3260}, 8s}}};

TEST(DaemonMessages, arrive_as_they_were_sent) {
    EXPECT_EQ(parse_message(to_datagram(full)), full);
    EXPECT_EQ(parse_message(to_datagram({})), Message());
}

TEST(DaemonMessages, of_another_version_or_cut_off_are_refused) {
    std::string datagram = to_datagram(full);
    EXPECT_FALSE(parse_message(datagram.substr(0, datagram.size() - 1)));
    datagram[datagram.find('1')] = '2';
    EXPECT_FALSE(parse_message(datagram));
}

TEST(DaemonSocket, a_daemon_that_does_not_read_costs_its_timeout_also_with_a_full_queue) {
    const testing::ScratchDirectory scratch;
    const auto file = scratch.path() / "socket";
    EXPECT_EQ(ask(full, 1s, file).error().kind, ErrorKind::not_found);
    {
        const auto mailbox = Mailbox::open(file);
        ASSERT_TRUE(mailbox);
        EXPECT_EQ(Mailbox::open(file).error().kind, ErrorKind::conflict);
        EXPECT_EQ(ask(full, 20ms, file).error().kind, ErrorKind::timeout);
        while (tell(full, 0ms, file)) {
        }
        EXPECT_EQ(ask(full, 20ms, file).error().kind, ErrorKind::timeout);
    }
    EXPECT_EQ(ask(full, 1s, file).error().kind, ErrorKind::unreachable);
    EXPECT_TRUE(Mailbox::open(file)) << "what a killed daemon has left is in nobody's way";
}

TEST(DaemonSocket, that_another_user_has_opened_is_told_nothing) {
    const testing::ScratchDirectory scratch;
    const auto file = scratch.path() / "socket";
    const auto mailbox = Mailbox::open(file);
    if (::chown(file.c_str(), 12345, 12345) != 0) {
        GTEST_SKIP() << "only root can give a file away";
    }
    EXPECT_EQ(tell(full, 0ms, file).error().kind, ErrorKind::permission);
}

TEST(DaemonEvents, of_drbd_count_when_a_disk_or_a_resource_is_lost) {
    EXPECT_EQ(troubled_mirror("change device name:red volume:0 minor:0 disk:Diskless client:no"),
              "drbd red");
    EXPECT_EQ(troubled_mirror("destroy resource name:red"), "drbd red");
    for (const char* line :
         {"change peer-device name:red conn-name:peer volume:0 peer-disk:Diskless",
          "exists device name:red volume:0 disk:Diskless", "change device name:red disk:UpToDate",
          "destroy resource ", ""}) {
        EXPECT_FALSE(troubled_mirror(line)) << line;
    }
}

TEST(DaemonEvents, of_the_kernel_count_only_in_its_own_words) {
    KernelNews news;
    news.take("3,1,2,-;Out of memory: Killed process 41 (qemu-system-x86) total-vm:1kB\n");
    news.take("3,1,2,-;Memory cgroup out of memory: Killed process 42 (qemu-system-x86)\n");
    news.take("11,1,2,-;Out of memory: Killed process 43 (written by a user)\n");
    news.take("3,1,2,-;tmpfs: Unknown parameter 'Out of memory: Killed process 44 '\n");
    news.take("6,1,2,-;mce: [Hardware Error]: Machine check events logged\n");
    EXPECT_TRUE(news.has_killed(41) && news.has_killed(42));
    EXPECT_FALSE(news.has_killed(43) || news.has_killed(44));
    EXPECT_EQ(news.machine_checks(), 1U);
}

Result<Options> options_of(std::string_view line) {
    const auto words = split(line);
    return parse_options(std::vector<std::string_view>(words.begin(), words.end()));
}

TEST(DaemonOptions, metrics_stay_on_this_host_unless_somebody_says_so) {
    EXPECT_TRUE(options_of("")->metrics.value().address.is_loopback());
    EXPECT_EQ(options_of("--metrics [::]:80")->metrics.value().port, 80);
    EXPECT_FALSE(options_of("--metrics=none")->metrics);
}

TEST(DaemonOptions, mistakes_are_refused) {
    for (const char* line :
         {"--metrics", "--metrics=9943", "--metrics=::1:80", "--metrics=host:80",
          "--metrics=127.0.0.1:0", "--tls-key=/k", "--health-hold=0", "--metric=none", "stat"}) {
        EXPECT_FALSE(options_of(line)) << line;
    }
}

} // namespace
} // namespace twinsite::daemon
