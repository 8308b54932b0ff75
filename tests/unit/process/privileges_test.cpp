#include <twinsite/process/service.hpp>

#include <gtest/gtest.h>
#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <functional>

namespace twinsite::process {
namespace {

/// Whether LOOK holds in a process of its own: there is no way back.
bool holds(const std::function<bool()>& look) {
    const pid_t child = ::fork();
    if (child == 0) {
        ::_exit(look() ? 0 : 1);
    }
    int status = -1;
    return ::waitpid(child, &status, 0) == child && status == 0;
}

bool has_packet_socket() {
    const int socket = ::socket(AF_PACKET, SOCK_RAW, 0);
    return socket >= 0 && ::close(socket) == 0;
}

TEST(Privileges, of_the_capabilities_only_those_kept_are_left) {
    if (!holds(has_packet_socket)) {
        GTEST_SKIP() << "needs CAP_NET_RAW";
    }
    EXPECT_TRUE(holds([] {
        constexpr std::array kept{CAP_NET_RAW};
        return keep_only(kept) && has_packet_socket() && ::chroot("/") != 0;
    }));
    EXPECT_TRUE(holds([] { return keep_only({}) && !has_packet_socket(); }));
}

TEST(Privileges, there_is_no_way_back) {
    EXPECT_TRUE(holds([] {
        return keep_only({}) && ::prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0) == 1 && keep_only({});
    }));
}

TEST(Privileges, secrets_leave_no_core) {
    EXPECT_TRUE(holds([] {
        guard_secrets();
        return ::prctl(PR_GET_DUMPABLE, 0, 0, 0, 0) == 0;
    }));
}

} // namespace
} // namespace twinsite::process
