// The kernel's log, /dev/kmsg (Linux Documentation/ABI/testing/dev-kmsg).
#pragma once

#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

namespace twinsite {

struct KernelMessage {
    std::uint64_t at_us = 0; ///< as in CLOCK_MONOTONIC
    /// A part of the record. It can quote users and initiators: believe it from its first word on,
    /// never from somewhere inside.
    std::string_view text;
};

/// Nothing for what is no record, or was written by a program and not by the kernel.
std::optional<KernelMessage> parse_kernel_record(std::string_view record);

/// At its oldest record; reading never blocks. Errors: those of errno.
Result<FileDescriptor> open_kernel_log();

/// Gives TAKE the records that are there, MOST of them at most. Errors: those of errno.
Status read_kernel_log(const FileDescriptor& log, int most,
                       const std::function<void(std::string_view)>& take);

} // namespace twinsite
