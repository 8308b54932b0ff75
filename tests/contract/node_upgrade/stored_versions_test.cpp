// What a newer release has stored on a node is refused by name and left untouched.
#include "arbiter/trust.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"
#include "twinsited/health_watch.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/mirror/contact.hpp>
#include <twinsite/power/model.hpp>

#include <gmock/gmock.h>

namespace twinsite {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

template <typename T>
std::string error_text_of(const Result<T>& result) {
    return result ? "" : result.error().message;
}

auto refuses(const std::filesystem::path& file) {
    return AllOf(HasSubstr(file.string()), HasSubstr("has format version 12,"));
}

class StoredVersion : public ::testing::Test {
protected:
    Status change_record() {
        return record.update([](mirror::Memory& memory) { memory.verified = 7; }, clock,
                             Deadline::after(clock, Milliseconds(1000)));
    }

    testing::ScratchDirectory scratch;
    testing::FakeClock clock;
    mirror::MemoryFile record{scratch.path(), scratch.path(), "red"};
};

TEST_F(StoredVersion, a_newer_mirror_record_is_refused_in_either_location) {
    for (const char* name : {"red.json", "red.memory"}) {
        static_cast<void>(scratch.write("red.json", "{}"));
        static_cast<void>(scratch.write("red.memory", "{}"));
        const auto file = scratch.write(name, R"({"version": 12})");
        EXPECT_THAT(error_text_of(record.load()), refuses(file));
        EXPECT_THAT(error_text_of(change_record()), refuses(file));
        EXPECT_EQ(read_file(file), R"({"version": 12})");
    }
}

TEST_F(StoredVersion, a_mirror_record_without_a_version_opens_and_keeps_unknown_keys) {
    const auto file = scratch.write("red.json", R"({"peer-is-ahead": true, "added-later": 3})");
    ASSERT_TRUE(change_record());
    EXPECT_EQ(record.load(), (mirror::Memory{.verified = 7, .peer_is_ahead = true}));
    EXPECT_THAT(read_file(file).value(),
                AllOf(HasSubstr(R"("added-later": 3)"), HasSubstr(R"("version": 1)")));
}

TEST_F(StoredVersion, an_invalid_version_counts_as_damage) {
    for (const char* version : {"0", "-1", "1.5", "null", "true", "[1]", "\"one\""}) {
        static_cast<void>(scratch.write("red.json", std::string(R"({"version":)") + version + "}"));
        EXPECT_THAT(error_text_of(record.load()), HasSubstr("invalid format version")) << version;
        ASSERT_TRUE(change_record());
        EXPECT_TRUE(record.load().value().incomplete);
    }
}

TEST_F(StoredVersion, a_newer_peer_record_is_refused) {
    const std::string current = "contact -\nmemberships 1 0\nend\n";
    EXPECT_EQ(mirror::text_of(mirror::parse_record("version 1\n" + current).value()), current);
    for (const char* text : {"version 12", "version 12\r\n", "contact -\nmemberships 12\nend\n"}) {
        const auto file = scratch.write("red.peer", text);
        const auto read = mirror::read_record(scratch.path(), "red");
        ASSERT_THAT(error_text_of(read), refuses(file));
        EXPECT_TRUE(is_newer_format(read.error()));
    }
}

TEST_F(StoredVersion, a_newer_witness_record_is_neither_trusted_nor_overwritten) {
    const auto file = scratch.write("witness", "version 12\nred\nmark");
    arbiter::Trust trust(file, clock);
    EXPECT_THAT(trust.refusal(), refuses(file));
    trust.hear("mark");
    EXPECT_FALSE(trust.covers("red"));
    clock.pause(Milliseconds(3'600'000));
    trust.note_whole("red");
    EXPECT_TRUE(trust.covers("red"));
    EXPECT_EQ(read_file(file), "version 12\nred\nmark");
}

TEST_F(StoredVersion, a_witness_record_opens_even_if_a_lun_is_named_version) {
    for (const char* text : {"web\nmark", "version 1\nweb\nmark", "version web\nmark"}) {
        arbiter::Trust trust(scratch.write("witness", text), clock);
        trust.hear("mark");
        EXPECT_TRUE(trust.covers("web")) << text;
    }
}

TEST_F(StoredVersion, a_newer_health_file_is_neither_green_nor_overwritten) {
    const auto file = scratch.write("health", "version 12\n");
    static_cast<void>(
        scratch.write("proc/pressure/memory", "full avg10=0.00 avg60=0.00 avg300=0.00 total=0\n"));
    SystemClock real;
    daemon::HealthWatch watch(
        {.topology = scratch.path() / "none", .state = file, .sensors = scratch.path()}, real);
    ASSERT_TRUE(
        poll_until(real, Deadline::after(real, Milliseconds(20'000)), Milliseconds(10), [&] {
            watch.turn(0);
            return watch.shown().contains("pressure");
        }));
    EXPECT_EQ(daemon::worst_of(watch.shown()).level, daemon::Level::yellow);
    EXPECT_THAT(watch.text(), refuses(file));
    EXPECT_EQ(read_file(file), "version 12\n");
}

TEST_F(StoredVersion, a_newer_pdu_model_is_refused_by_family_and_by_product) {
    const auto file = scratch.write("acme.json", R"({"version": 12, "products": {"acme-8": {}}})");
    EXPECT_THAT(error_text_of(power::load_model(scratch.path(), "acme")), refuses(file));
    EXPECT_THAT(error_text_of(power::load_model(scratch.path(), "acme-8")), refuses(file));
    std::string model =
        read_file(TWINSITE_SOURCE_DIR "/fencing/netpdu/models/apc-rpdu.json").value();
    model.insert(model.find('{') + 1, R"("version": 1,)");
    EXPECT_EQ(error_text_of(power::parse_models(model)), "");
}

} // namespace
} // namespace twinsite
