#include "lib/site/model/drbd_syntax.hpp"

#include <twinsite/base/text.hpp>

#include <algorithm>

namespace twinsite::site {

namespace {

constexpr std::string_view drbd_keywords =
    " address ask cmd-timeout-long cmd-timeout-medium cmd-timeout-short common device"
    " dialog-refresh disable-ip-verification disk flexible-meta-disk floating global handlers"
    " include inside ipv4 ipv6 meta-disk minor minor-count net no on options outside proxy"
    " resource sci sdp skip ssocks stacked-on-top-of startup syncer udev-always-use-vnr"
    " usage-count volume yes ";
constexpr std::string_view drbd_8_keywords =
    " after after-resync-target after-sb-0pri after-sb-1pri after-sb-2pri al-extents al-updates"
    " allow-two-primaries alternate-link-address always-asbp become-primary-on"
    " before-resync-source before-resync-target bwlimit c-delay-target c-fill-target c-max-rate"
    " c-min-rate c-plan-ahead compression congestion-extents congestion-fill connect-int"
    " cpu-mask cram-hmac-alg csums-after-crash-only csums-alg data-integrity-alg"
    " degr-wfc-timeout delay-probe-interval delay-probe-volume disable-write-same"
    " discard-my-data discard-zeroes-if-aligned disk-barrier disk-drain disk-flushes"
    " disk-timeout fence-peer fencing hold-off-threshold ignore-on initial-split-brain ko-count"
    " local-io-error max-bio-bvecs max-buffers max-epoch-size md-flushes memlimit"
    " no-disk-barrier no-disk-drain no-disk-flushes no-md-flushes no-tcp-cork on-congestion"
    " on-io-error on-no-data-accessible out-of-sync outdate-peer outdated-wfc-timeout ping-int"
    " ping-timeout plugin pri-lost pri-lost-after-sb pri-on-incon-degr protocol rate rcvbuf-size"
    " read-balancing read-loops resync-after resync-rate rr-conflict rs-discard-granularity"
    " shared-secret size sndbuf-size socket-check-timeout split-brain stacked-timeouts tcp-cork"
    " throttle-threshold timeout unfence-peer unplug-watermark use-bmbv use-rle verify-alg"
    " wait-after-sb wfc-timeout ";
constexpr std::string_view drbd_9_keywords =
    " connection connection-mesh host hosts node-id outside-address path port"
    " require-drbd-module-version-eq require-drbd-module-version-ge"
    " require-drbd-module-version-gt require-drbd-module-version-le"
    " require-drbd-module-version-lt require-drbd-module-version-ne template-file tiebreaker via ";

bool is_drbd_digits(std::string_view text, std::size_t most) {
    return !text.empty() && text.size() <= most &&
           text.find_first_not_of("0123456789") == std::string_view::npos;
}

/// An integer with an optional unit, an IPv4 address, or with DRBD 9 a version.
bool is_drbd_number(std::string_view name, bool nine) {
    const auto parts = split(name, ".");
    const auto has_numbers = [&](std::size_t count, std::size_t digits) {
        return parts.size() == count && std::ranges::all_of(parts, [&](const std::string& part) {
                   return is_drbd_digits(part, digits);
               });
    };
    const bool unit = !name.empty() && name.find_first_of("MKGs") == name.size() - 1;
    return is_drbd_digits(name.substr(0, name.size() - (unit ? 1 : 0)), 8) || has_numbers(4, 3) ||
           (nine && has_numbers(3, name.size()));
}

} // namespace

bool is_drbd_token(std::string_view name, std::string_view version) {
    const bool nine = version == "9";
    const std::string word = " " + std::string(name) + " ";
    return drbd_keywords.find(word) != std::string_view::npos ||
           (nine ? drbd_9_keywords : drbd_8_keywords).find(word) != std::string_view::npos ||
           is_drbd_number(name, nine);
}

std::string replication_address(const Node& node) {
    return node.storage_address.empty() && !node.cluster_addresses.empty()
               ? node.cluster_addresses.front()
               : node.storage_address;
}

} // namespace twinsite::site
