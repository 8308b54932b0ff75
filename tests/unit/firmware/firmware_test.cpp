#include <twinsite/base/deadline.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/firmware/attachment.hpp>
#include <twinsite/firmware/writer.hpp>
#include <twinsite/grant/domain.hpp>
#include <twinsite/hypervisor/storage_probe.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <algorithm>
#include <atomic>
#include <future>

namespace twinsite::firmware {
namespace {

using ::testing::HasSubstr;

/// A disk with a write cache. In `durable`, a write is torn until it has been flushed.
class FailingVolume : public MemoryVolume {
public:
    Status write(std::size_t offset, std::string_view data) override {
        TRY(count());
        TRY(durable.write(offset, data.substr(0, 512)));
        return MemoryVolume::write(offset, data);
    }
    Status flush() override {
        TRY(count());
        durable.image = image;
        return {};
    }

    MemoryVolume durable;
    int operations_left = -1;

private:
    Status count() {
        return operations_left-- == 0 ? fail(ErrorKind::unreachable, "injected") : Status();
    }
};

TEST(FirmwareRecord, keeps_both_parts_at_any_size) {
    MemoryVolume volume;
    for (const std::size_t size : {0UL, 1UL, 511UL, 512UL, 4097UL, 540672UL, largest_part}) {
        const std::string erased(size, '\xff');
        const std::string letters(size, 'E');
        ASSERT_TRUE(store(volume, Part::variables, erased));
        ASSERT_TRUE(store(volume, Part::tpm, letters));
        EXPECT_TRUE(load(volume, Part::variables) == erased) << size;
        EXPECT_TRUE(load(volume, Part::tpm) == letters) << size;
    }
    EXPECT_FALSE(store(volume, Part::tpm, std::string(largest_part + 1, 'x')));
}

TEST(FirmwareRecord, survives_a_power_failure_after_any_two_interrupted_writes) {
    for (int point = 0; point < 36; ++point) {
        FailingVolume volume;
        std::vector<std::string> allowed;
        char letter = 'a';
        for (const int operations : {-1, point / 6, point % 6}) {
            const std::string content(5000, letter++);
            volume.operations_left = operations;
            if (store(volume, Part::tpm, content)) {
                allowed.clear();
            }
            allowed.push_back(content);
            EXPECT_EQ(std::ranges::count(allowed, load(volume.durable, Part::tpm).value_or("")), 1)
                << point;
        }
    }
}

TEST(FirmwareRecord, damage_to_one_copy_loses_nothing_and_to_both_is_an_error) {
    MemoryVolume volume;
    EXPECT_THAT(load(volume, Part::tpm).error().message, HasSubstr("is empty"));
    ASSERT_TRUE(store(volume, Part::tpm, "old"));
    ASSERT_TRUE(store(volume, Part::tpm, "new"));
    const std::size_t end = volume.image.find('\0', slot_bytes);
    for (std::size_t at = slot_bytes; at < end; ++at) {
        volume.image[at] ^= 1;
        EXPECT_EQ(load(volume, Part::tpm).value_or(""), "new");
        volume.image[at + 2 * slot_bytes] ^= 1;
        EXPECT_FALSE(load(volume, Part::tpm));
        volume.image[at] ^= 1;
        EXPECT_EQ(load(volume, Part::tpm).value_or(""), "new");
        ASSERT_TRUE(store(volume, Part::tpm, "new"));
    }
}

/// The source of a migration stores a new state before each of the first reads.
class BusyVolume : public MemoryVolume {
public:
    explicit BusyVolume(int changes)
        : changes_left_(changes) {
        change();
    }

    Result<std::string> read(std::size_t offset, std::size_t bytes) override {
        if (changes_left_-- > 0) {
            change();
        }
        return source_.read(offset, bytes);
    }

    std::string content;

private:
    void change() {
        content = std::string(9000, 'x') + std::to_string(changes_left_);
        EXPECT_TRUE(store(source_, Part::tpm, content));
    }

    MemoryVolume source_;
    int changes_left_;
};

TEST(FirmwareRecord, a_volume_that_is_being_written_is_not_damaged) {
    for (const int changes : {4, 8}) {
        BusyVolume volume(changes);
        const auto loaded = load(volume, Part::tpm);
        ASSERT_TRUE(loaded) << loaded.error().message;
        EXPECT_TRUE(*loaded == volume.content);
    }
    BusyVolume restless(1'000'000);
    const Error error = load(restless, Part::tpm).error();
    EXPECT_EQ(error.kind, ErrorKind::conflict); // which the caller retries
    EXPECT_THAT(error.message, HasSubstr("changed during each attempt to read it"));
}

TEST(FirmwareRecord, a_newer_format_is_neither_read_nor_overwritten) {
    MemoryVolume volume;
    ASSERT_TRUE(store(volume, Part::variables, "old"));
    ASSERT_TRUE(volume.write(0, "twinsite-firmware-state 2 anything\n"));
    EXPECT_TRUE(is_newer_format(load(volume, Part::variables).error()));
    EXPECT_FALSE(store(volume, Part::variables, "new"));
}

TEST(FirmwareWriter, defers_only_the_programming_of_erased_bytes_in_ascending_order) {
    FlashWrites flash;
    EXPECT_FALSE(flash.can_defer(0, "\xff\xff\xff", "x\xff\xff"));
    EXPECT_TRUE(flash.can_defer(0, "x\xff\xff", "x\xff\xff"));
    EXPECT_TRUE(flash.can_defer(0, "x\xff\xff", "x\xffz"));
    EXPECT_TRUE(flash.can_defer(512, "\xff", "x"));
    EXPECT_FALSE(flash.can_defer(0, "x\xffz", "x\x3fz")); // as Debian 13's OVMF validates
    EXPECT_FALSE(FlashWrites(flash).can_defer(512, "x\x7f", "x\x3f")); // and Debian 12's
    EXPECT_FALSE(FlashWrites(flash).can_defer(512, "x\xff\xff", "xyz"));
    EXPECT_FALSE(FlashWrites(flash).can_defer(512, "xyz", "\xff\xff\xff"));
    EXPECT_FALSE(FlashWrites(flash).can_defer(512, "x", "xy"));
}

TEST(FirmwareWriter, acknowledges_nothing_until_a_volume_has_it) {
    const auto down = []() -> Result<std::unique_ptr<Volume>> {
        return fail(ErrorKind::unreachable, "down");
    };
    Writer writer({"first", down}, {"variables", "old"});
    writer.submit(Part::tpm, "new");
    EXPECT_FALSE(writer.wait(Part::tpm, [] { return true; }));
    EXPECT_FALSE(writer.switch_to({"second", down}));
    EXPECT_TRUE(writer.switch_to({"second", [] { return std::make_unique<MemoryVolume>(); }}));
    EXPECT_TRUE(writer.wait(Part::tpm, [polls = 0]() mutable { return ++polls > 300; }));
}

TEST(FirmwareWriter, stores_a_postponed_state_only_when_it_is_due) {
    std::atomic<bool> due = false;
    std::atomic<int> questions = 0;
    std::promise<void> opened;
    std::once_flag once;
    Writer writer({"volume",
                   [&] {
                       std::call_once(once, [&] { opened.set_value(); });
                       return std::make_unique<MemoryVolume>();
                   }},
                  {"variables", "old"});
    writer.postpone("at exit", [&] { return ++questions > 2 && due; });
    const auto write = opened.get_future();
    SystemClock clock;
    ASSERT_TRUE(poll_until(clock, Deadline::after(clock, Milliseconds(60'000)), Milliseconds(10),
                           [&] { return questions > 3; }));
    EXPECT_EQ(write.wait_for(Milliseconds(0)), std::future_status::timeout);
    due = true;
    EXPECT_EQ(write.wait_for(Milliseconds(60'000)), std::future_status::ready);
}

std::string domain_with_firmware(std::string_view prefix, std::string_view tpm = "2.0") {
    return fmt::format(R"(<domain type='kvm'><name>web</name><uuid>{1}</uuid><memory>1024</memory>
        <os><nvram>/var/lib/libvirt/swtpm/{1}/uefi/VARS.fd</nvram></os>
        <devices><tpm><backend type='emulator' version='{2}'/></tpm></devices>
        <metadata><firmware:state xmlns:firmware='urn:twinsite:firmware:1'><{0}disk type='network'>
        <{0}source protocol='iscsi' name='iqn.x/3'><{0}host name='2001:db8::1'/>
        <{0}initiator><{0}iqn name='iqn.granted'/></{0}initiator></{0}source>
        </{0}disk></firmware:state></metadata></domain>)",
                       prefix, "7d0f8a52-51f3-4a52-9d0e-0c2b7a000002", tpm);
}

TEST(FirmwareAttachment, is_a_disk_with_a_grant_but_without_a_connection_of_qemu) {
    for (const char* prefix : {"", "firmware:"}) {
        const std::string domain = domain_with_firmware(prefix);
        const Attachment attachment =
            parse_attachment(parse_attachment(domain).value().xml).value();
        EXPECT_EQ(attachment.name(), "iscsi://[2001:db8::1]:3260/iqn.x/3");
        EXPECT_EQ(attachment.login.initiator, "iqn.granted");
        EXPECT_EQ(grant::holdings_of(domain, {{"iqn.x", 1}}).value().at(0).grants.at(0).claim.lun,
                  3U);
        const auto definition = hypervisor::parse_definition(domain).value();
        EXPECT_EQ(definition.disks.at(0).source, "iqn.x/3");
        EXPECT_TRUE(definition.state_paths.empty());
        EXPECT_TRUE(hypervisor::iscsi_ports(definition).empty());
    }
}

TEST(FirmwareAttachment, refuses_state_that_would_stay_on_the_host) {
    std::string domain = domain_with_firmware("");
    EXPECT_TRUE(check_state_paths(domain));
    EXPECT_FALSE(check_state_paths(domain_with_firmware("", "1.2")));
    domain.replace(domain.find("7d0f"), 4, "../.");
    EXPECT_FALSE(check_state_paths(domain));
    EXPECT_FALSE(parse_attachment(domain));
    EXPECT_EQ(parse_attachment("<domain/>").error().kind, ErrorKind::not_found);
}

} // namespace
} // namespace twinsite::firmware
