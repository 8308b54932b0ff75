// Reading only what changed, and trimming a copy while a guest writes to it.
#include <twinsite/backup/changes.hpp>
#include <twinsite/backup/provenance.hpp>
#include <twinsite/backup/zero_trim.hpp>
#include <twinsite/base/format_version.hpp>

#include <gtest/gtest.h>

#include <random>

namespace twinsite::backup {
namespace {

constexpr std::int64_t thin_chunk = 65536;
constexpr std::string_view delta_sample = R"(<superblock uuid="" time="2" data_block_size="128">
  <diff left="2" right="3">
    <same begin="0" length="64"/>
    <different begin="64" length="1"/>
    <same begin="65" length="1"/>
    <left_only begin="200" length="2"/>
    <right_only begin="900" length="4"/>
  </diff>
</superblock>)";
constexpr ThinComparison delta_sizes{0, 5 * block_size, thin_chunk, 68 * thin_chunk,
                                     70 * thin_chunk};

TEST(ThinDelta, a_version_that_misses_changes_is_not_used) {
    const auto error_with = [](const std::string& version) {
        Session node = Session::over("node", [&](const deploy::Message& request) {
            return deploy::Message{request.back() == "--version" ? version : ""};
        });
        return find_changes({&node, "/dev/vg0/new"}, block_size, "/dev/vg0/base").error().message;
    };
    for (const char* faulty : {"1.0.0\n", "thin_delta 1.0.4\n", "thin_delta 1.0.5-rc1\n"}) {
        EXPECT_NE(error_with(faulty).find("misses changes"), std::string::npos) << faulty;
    }
    for (const char* sound : {"0.9.0\n", "thin_delta 1.0.6\n", "thin_delta 1.0.12\n"}) {
        EXPECT_NE(error_with(sound).find("not an active thin"), std::string::npos) << sound;
    }
}

TEST(ThinDelta, writes_and_discards_change_every_block_that_they_touch) {
    using enum BlockState;
    EXPECT_EQ(parse_thin_delta(delta_sample, delta_sizes).value(),
              (std::vector{unchanged, changed, unallocated, changed, unallocated}));
    ThinComparison slice = delta_sizes;
    slice.offset = 512;
    EXPECT_EQ(parse_thin_delta(delta_sample, slice).value(),
              (std::vector{changed, changed, unallocated, changed, unallocated}));
}

TEST(ThinDelta, incomplete_or_unknown_output_is_not_believed) {
    for (std::size_t size = 0; size < delta_sample.size(); ++size) {
        EXPECT_FALSE(parse_thin_delta(delta_sample.substr(0, size), delta_sizes));
    }
    for (const auto& [word, other] : {std::pair("different", "moved"),
                                      {"left_only", "same"},
                                      {"900", "9"},
                                      {"900", "-1"},
                                      {"900", "999999999999999999"}}) {
        std::string text(delta_sample);
        text.replace(text.find(word), std::string_view(word).size(), other);
        EXPECT_FALSE(parse_thin_delta(text, delta_sizes)) << text;
    }
}

TEST(ZeroBlock, has_the_digest_of_its_bytes) {
    EXPECT_EQ(zero_block_digest(), digest_of(std::string(block_size, '\0')));
}

TEST(BackupProvenance, is_read_back_unless_it_is_newer_or_damaged) {
    const Provenance written{"frozen", {{"vda", {"h1", "/dev/vg0/base", 512}}}};
    EXPECT_EQ(parse_provenance(to_text(written)).value(), written);
    EXPECT_TRUE(is_newer_format(parse_provenance("version 2\n").error()));
    EXPECT_FALSE(parse_provenance("source vda h1 /dev/vg0/base\n"));
}

constexpr std::int64_t trim_chunk = 8192;

/// Each write reaches the source first, and the copy at some later point.
struct RacingGuest {
    std::mt19937 random;
    std::string source = std::string(4 * trim_chunk + 512, '\0');
    std::string copy = source;
    std::size_t pending = 0;
    std::size_t discarded = 0;
    bool in_flight = false;

    void complete() {
        copy[pending] = in_flight ? source[pending] : copy[pending];
        in_flight = false;
    }

    Result<deploy::Message> serve(const deploy::Message& request) {
        for (auto events = random() % 3; events > 0; --events) {
            if (in_flight) {
                complete();
            } else {
                pending = random() % 8 * 2500;
                source[pending] = static_cast<char>(random() % 4);
                in_flight = true;
            }
        }
        if (request.size() < 4) {
            return {};
        }
        const std::size_t offset = std::stoul(request[2]);
        const std::size_t size = request[0] == "write" ? request[3].size() : std::stoul(request[3]);
        std::string zeros;
        for (std::size_t end = trim_chunk; end <= size; end += trim_chunk) {
            zeros += source.find_first_not_of('\0', end - trim_chunk) < end ? '1' : '0';
        }
        if (request[1] == "copy") {
            copy.replace(offset, size,
                         request[0] == "write" ? request[3] : std::string(size, '\0'));
            discarded += request[0] == "write" ? 0 : size;
        }
        return deploy::Message{request[0] == "zeros" ? zeros : source.substr(offset, size)};
    }
};

TEST(ZeroTrim, loses_no_concurrent_write) {
    for (unsigned seed = 0; seed < 500; ++seed) {
        RacingGuest guest{std::mt19937(seed)};
        Session node = Session::over("node", std::bind_front(&RacingGuest::serve, &guest));
        ASSERT_TRUE(
            trim_zeros({{&node, "source"}, {&node, "copy"}, std::ssize(guest.copy)}, trim_chunk));
        guest.complete();
        ASSERT_TRUE(guest.copy == guest.source) << seed;
        ASSERT_GE(guest.discarded, std::size_t{3 * trim_chunk});
    }
}

} // namespace
} // namespace twinsite::backup
