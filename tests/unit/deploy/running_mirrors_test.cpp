#include "lib/deploy/running_mirrors.hpp"

#include <gmock/gmock.h>

#include <cstring>

namespace twinsite::deploy {
namespace {

using mirror::KernelVolume;

template <typename Value>
std::string bytes_of(const Value& value) {
    std::string bytes(sizeof value, '\0');
    std::memcpy(bytes.data(), &value, sizeof value);
    return bytes;
}

/// With the flag that DRBD sets on most attributes.
std::string attribute(int type, std::string payload) {
    const std::array header{static_cast<std::uint16_t>(payload.size() + 4),
                            static_cast<std::uint16_t>(type | 0x4000)};
    payload.resize((payload.size() + 3) / 4 * 4);
    return bytes_of(header) + payload;
}

TEST(KernelVolume, is_read_from_a_status_message_but_not_from_a_part_of_one) {
    const std::string message =
        bytes_of(std::array{7, 101}) +
        attribute(2, attribute(1, bytes_of(3)) + attribute(2, "red")) +
        attribute(3, attribute(1, "/dev/vg0/a")) +
        attribute(8, attribute(2, bytes_of(0x1a1)) +
                         attribute(7, bytes_of(std::array<std::uint64_t, 4>{11, 12, 13, 14})));
    EXPECT_EQ(
        mirror::parse_kernel_volume(message),
        (KernelVolume{"red", 3, 7, true, "/dev/vg0/a", mirror::Generation{11, 12, {13, 14}}}));
    for (std::size_t size = 0; size < message.size(); ++size) {
        EXPECT_EQ(mirror::parse_kernel_volume(message.substr(0, size)), std::nullopt) << size;
    }
}

TEST(KernelVolume, one_that_is_being_added_does_not_count_as_a_lost_disk) {
    mirror::Observation seen;
    seen.volumes = {{.volume = 0, .minor = 4, .disk = mirror::Disk::up_to_date},
                    {.volume = 1, .minor = 5, .disk = mirror::Disk::diskless}};
    seen.peers.emplace_back().volumes = {{.volume = 0}, {.volume = 1}};
    std::vector<KernelVolume> volumes{{"red", 0, 4, true}, {"red", 1, 5, false}};
    const auto counts = [&] {
        const auto rest = mirror::without_joining_volumes(seen, volumes);
        return std::pair(std::ssize(rest.volumes), std::ssize(rest.peers[0].volumes));
    };
    EXPECT_EQ(counts(), std::pair(1L, 1L));
    volumes[1].primary = true;
    EXPECT_EQ(counts(), std::pair(2L, 2L)) << "its disk has failed";
    volumes[0].primary = volumes[1].primary = false;
    EXPECT_EQ(counts(), std::pair(2L, 2L)) << "on an unpromoted node, that cannot be told";
}

TEST(RunningMirror, is_known_only_with_data_and_all_disks) {
    std::vector<KernelVolume> volumes{{"red", 0, 0, false, "a", mirror::Generation{4}},
                                      {"red", 5, 2, false, "b", mirror::Generation{4}},
                                      {"blue", 0, 1, true, "c", mirror::Generation{98}}};
    EXPECT_EQ(running_mirror(volumes, "red"), std::nullopt) << "its metadata are new";
    EXPECT_EQ(running_mirror(volumes, "green"), std::nullopt);
    EXPECT_EQ(running_mirror(volumes, "blue"), (MirrorReport{"blue", Copy::data, Promoted::yes}));
    volumes[0].generation = mirror::Generation{98};
    EXPECT_EQ(running_mirror(volumes, "red"), (MirrorReport{"red", Copy::data, Promoted::no}));
    volumes[0].primary = true;
    EXPECT_EQ(running_mirror(volumes, "red"),
              (MirrorReport{"red", Copy::data, Promoted::partly, "", {5}}));
    volumes[1].generation.reset();
    EXPECT_EQ(running_mirror(volumes, "red"), std::nullopt);
}

} // namespace
} // namespace twinsite::deploy
