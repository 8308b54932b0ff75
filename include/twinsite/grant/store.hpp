// The grant record on its volume: two copies of at most 1 MiB, at offsets 0 and 1 MiB. The rest of
// the volume is for persistent reservations.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/grant/grant.hpp>

#include <string>
#include <utility>

namespace twinsite::grant {

inline constexpr std::uint64_t copy_bytes = 1U << 20U;
inline constexpr std::size_t block_bytes = 4096;

/// Offsets and lengths are multiples of block_bytes.
class Medium {
public:
    Medium() = default;
    Medium(const Medium&) = delete;
    Medium& operator=(const Medium&) = delete;
    virtual ~Medium() = default;

    virtual Result<std::uint64_t> size() = 0;
    virtual Result<std::string> read(std::uint64_t offset, std::size_t length) = 0;
    /// Durable on return.
    virtual Status write(std::uint64_t offset, std::string_view data) = 0;
};

/// A block device or file. It is open only during a call, so it does not prevent a demotion.
class DeviceMedium final : public Medium {
public:
    explicit DeviceMedium(std::string path)
        : path_(std::move(path)) {}

    Result<std::uint64_t> size() override;
    Result<std::string> read(std::uint64_t offset, std::size_t length) override;
    Status write(std::uint64_t offset, std::string_view data) override;

private:
    std::string path_;
};

enum class Condition {
    intact,
    damaged,  ///< it was a record
    foreign,  ///< neither a record nor blank
    unusable, ///< the wrong size, or written by a newer release: never overwritten
};

struct Stored {
    Condition condition = Condition::intact;
    std::string damage{}; ///< "" if intact
    Record record{};      ///< empty unless intact
};

class Store {
public:
    explicit Store(Medium& medium)
        : medium_(medium) {}

    /// Formats a blank volume, and repairs one copy from the other. Errors are I/O errors.
    Result<Stored> load();
    /// Succeeds only when both copies are durable, so the loss of either cannot bring back a grant
    /// that was revoked.
    Status save(const Record& record);

private:
    Medium& medium_;
    std::uint64_t first_copy_ = 0; ///< never the only valid one, because a write can be torn
};

} // namespace twinsite::grant
