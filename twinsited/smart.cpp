// What smartctl's JSON says about an ATA, SAS or NVMe disk, and how it is collected.
#include "twinsited/sensors.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::daemon {

namespace {

using nlohmann::json;
using JsonPath = std::initializer_list<const char*>;

constexpr Milliseconds smartctl_timeout{20'000};
constexpr std::int64_t rated_life_percent = 100;
/// A few remapped sectors are normal, and are readable.
constexpr std::int64_t many_remapped_sectors = 100;

/// Null if DOCUMENT has no such member.
const json& member_at(const json& document, JsonPath keys) {
    static const json null;
    const json* here = &document;
    for (const char* key : keys) {
        const auto found = here->find(key);
        here = found == here->end() ? &null : &*found;
    }
    return *here;
}

std::string string_at(const json& document, JsonPath keys) {
    const json& value = member_at(document, keys);
    return value.is_string() ? value.get<std::string>() : "";
}

/// -1 if there is no such number. NVMe counters have 128 bits, so large values are capped.
std::int64_t count_at(const json& document, JsonPath keys) {
    const json& value = member_at(document, keys);
    return value.is_number()
               ? static_cast<std::int64_t>(std::clamp(value.get<double>(), -1.0, 1e15))
               : -1;
}

/// Identified by the name from smartctl's drive database, because vendors reuse the numbers.
class AtaAttribute {
public:
    explicit AtaAttribute(const json& attribute)
        : name_(to_lower(string_at(attribute, {"name"})))
        , id_(count_at(attribute, {"id"}))
        , value_(count_at(attribute, {"value"}))
        , raw_(count_at(attribute, {"raw", "value"})) {
        // Some raw values pack several counters; the text begins with the main one.
        const std::string text = string_at(attribute, {"raw", "string"});
        raw_ = parse_integer(text.substr(0, text.find_first_of(" /")), 0, INT64_MAX).value_or(raw_);
    }

    [[nodiscard]] bool shows_bad_sectors() const {
        constexpr int pending = 197;
        constexpr int uncorrectable = 198;
        if (name_.starts_with("reallocated_sector")) {
            return raw_ >= many_remapped_sectors;
        }
        return raw_ > 0 && (name_.empty() ? id_ == pending || id_ == uncorrectable
                                          : has("pending_sector") || has("uncorrectable") ||
                                                has("reported_uncorr"));
    }

    [[nodiscard]] bool measures_wear() const {
        return is_wear_indicator() || is_life_left() || is_life_used();
    }

    [[nodiscard]] bool shows_end_of_life() const {
        if (is_wear_indicator()) {
            return value_ == 1; // they stop at 1; unknown drives report 0 under these names
        }
        if (is_life_used()) {
            return raw_ >= rated_life_percent && raw_ <= UINT8_MAX;
        }
        // Some drives count the normalized value up and keep the remaining life in the raw one.
        // Micron's raw value is the life that is used.
        const bool raw_has_life =
            name_ != "percent_lifetime_remain" && raw_ > 1 && raw_ <= rated_life_percent;
        return is_life_left() && (value_ == 0 || value_ == 1) && !raw_has_life;
    }

private:
    [[nodiscard]] bool has(std::string_view part) const {
        return name_.find(part) != std::string::npos;
    }
    [[nodiscard]] bool is_life_left() const {
        return has("life") && (has("left") || has("remain"));
    }
    [[nodiscard]] bool is_life_used() const { return has("life") && has("used"); }
    [[nodiscard]] bool is_wear_indicator() const {
        constexpr int counts_up = 230; // Western Digital and SanDisk
        return name_ == "wear_leveling_count" ||
               (name_ == "media_wearout_indicator" && id_ != counts_up);
    }

    std::string name_;
    std::int64_t id_;
    std::int64_t value_;
    std::int64_t raw_;
};

void judge_ata(const json& table, DiskReading& disk) {
    bool wear_failed = false;
    bool damaged = false;
    for (const json& each : table) {
        const AtaAttribute attribute(each);
        if (string_at(each, {"when_failed"}) == "now") {
            (attribute.measures_wear() ? wear_failed : damaged) = true;
        }
        damaged = damaged || attribute.shows_bad_sectors();
        disk.worn = disk.worn || wear_failed || attribute.shows_bad_sectors() ||
                    attribute.shows_end_of_life();
    }
    disk.failing = disk.failing && (damaged || !wear_failed);
}

/// smartctl says "failed" for every bit of the critical warning.
void judge_nvme(const json& health, DiskReading& disk) {
    constexpr std::int64_t temperature = 0x02;
    constexpr std::int64_t reliability = 0x04;
    const bool used_up = count_at(health, {"percentage_used"}) >= rated_life_percent;
    const bool damaged = count_at(health, {"media_errors"}) > 0;
    disk.worn = disk.worn || used_up || damaged;
    if (const std::int64_t warning = count_at(health, {"critical_warning"}); warning > 0) {
        disk.hot = (warning & temperature) != 0;
        disk.failing = (warning & ~(temperature | (used_up && !damaged ? reliability : 0))) != 0;
    }
}

/// smartctl says "failed" for every informational exception, including warnings.
void judge_scsi(const json& document, DiskReading& disk) {
    bool damaged = count_at(document, {"scsi_grown_defect_list"}) >= many_remapped_sectors ||
                   count_at(document, {"scsi_pending_defects", "count"}) > 0;
    for (const json& counters : member_at(document, {"scsi_error_counter_log"})) {
        damaged = damaged || count_at(counters, {"total_uncorrected_errors"}) > 0;
    }
    const std::int64_t asc = count_at(document, {"smart_status", "scsi", "asc"});
    const std::int64_t ascq = count_at(document, {"smart_status", "scsi", "ascq"});
    const bool hot = asc == 0x0b && ascq == 0x01;
    const bool endurance_met = asc == 0x5d && ascq == 0x73;
    disk.hot = disk.hot || hot;
    disk.worn =
        disk.worn || damaged || endurance_met ||
        count_at(document, {"scsi_percentage_used_endurance_indicator"}) >= rated_life_percent;
    disk.failing = disk.failing && !hot && (damaged || !endurance_met);
}

/// iSCSI LUNs come and go, and say nothing about this host.
bool is_iscsi_lun(const json& document) {
    const std::string vendor = string_at(document, {"scsi_vendor"});
    return vendor == "LIO-ORG" || vendor == "IET" ||
           string_at(document, {"scsi_transport_protocol", "name"}) == "iSCSI";
}

std::string device_name(const json& document) {
    return printable(string_at(document, {"device", "info_name"}));
}

} // namespace

std::optional<DiskReading> parse_smart(std::string_view text) {
    const json document = try_parse_json<json>(text);
    const json& passed = member_at(document, {"smart_status", "passed"});
    if (!passed.is_boolean() || is_iscsi_lun(document)) {
        return std::nullopt;
    }
    DiskReading disk{.name = device_name(document),
                     .failing = !passed.get<bool>(),
                     .serial = printable(trim(string_at(document, {"serial_number"})))};
    judge_ata(member_at(document, {"ata_smart_attributes", "table"}), disk);
    judge_nvme(member_at(document, {"nvme_smart_health_information_log"}), disk);
    judge_scsi(document, disk);
    return disk;
}

std::optional<std::string> parse_standby_disk(std::string_view text) {
    const json document = try_parse_json<json>(text);
    for (const json& message : member_at(document, {"smartctl", "messages"})) {
        if (string_at(message, {"string"}).starts_with("Device is in ")) {
            return device_name(document);
        }
    }
    return std::nullopt;
}

Status read_disks(const std::filesystem::path& root, process::CommandRunner& runner,
                  const Clock& clock) {
    // Its exit code is a mask of what is wrong with the disk.
    const auto smartctl = [&](std::vector<std::string> argv) {
        argv.insert(argv.begin(), {"smartctl", "--json=c"});
        return runner.run({std::move(argv), {}, {}}, Deadline::after(clock, smartctl_timeout));
    };
    const process::Output listed = TRY(smartctl({"--scan-open"}));
    const json scan = try_parse_json<json>(listed.out);
    if (!scan.is_object()) {
        return fail(ErrorKind::protocol, "smartctl did not list the disks: " + listed.error_text());
    }
    std::string text;
    for (const json& device : member_at(scan, {"devices"})) {
        const std::string name = string_at(device, {"name"});
        // A SAS disk counts unreadable sectors in its error log.
        const auto said =
            name.starts_with('/')
                ? smartctl({"--nocheck=standby", "--info", "--health", "--attributes",
                            "--log=error", "--device=" + string_at(device, {"type"}), name})
                : process::Output();
        text += said ? fmt::format("{}\n", trim(said->out)) : "";
    }
    TRY(make_state_folder((root / smart_file).parent_path()));
    return replace_file(root / smart_file, text, 0600);
}

} // namespace twinsite::daemon
