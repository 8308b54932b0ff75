// Tests start their servers from many threads at once.
#include "tests/support/pdu_simulation.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <future>
#include <set>
#include <vector>

namespace twinsite {
namespace {

TEST(FreePort, is_given_once_also_when_threads_ask_together) {
    constexpr std::size_t threads = 12;
    constexpr std::size_t ports_each = 300;
    std::vector<std::future<std::vector<std::uint16_t>>> answers(threads);
    for (auto& answer : answers) {
        answer = std::async(std::launch::async, [] {
            std::vector<std::uint16_t> ports(ports_each);
            std::generate(ports.begin(), ports.end(), testing::free_port);
            return ports;
        });
    }
    std::set<std::uint16_t> distinct;
    for (auto& answer : answers) {
        const auto ports = answer.get();
        distinct.insert(ports.begin(), ports.end());
    }
    EXPECT_EQ(distinct.size(), threads * ports_each);
}

} // namespace
} // namespace twinsite
