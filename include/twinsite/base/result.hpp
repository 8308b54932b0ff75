// A value, or the reason why there is none.
#pragma once

#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <utility>

// What can go wrong, told apart by what the caller does with it.

namespace twinsite {

enum class ErrorKind {
    invalid_config, ///< the configuration is wrong on every node
    not_installed,  ///< this node lacks a program, module or file
    permission,     ///< this process may not do it
    not_found,      ///< positive evidence that the object does not exist
    unreachable,    ///< the other side did not answer: its state is unknown
    timeout,        ///< the deadline passed: the outcome is unknown
    conflict,       ///< the object is in a state, or in use, that forbids the action
    protocol,       ///< the other side answered something that makes no sense
    internal,       ///< a bug, or a failure of the operating system with no better name
};

std::string_view to_string(ErrorKind kind);

/// Where a failure originates. Front ends derive their exit code from it.
enum class ErrorSource { operation, request, cluster };

/// A failure: its kind, and one sentence an admin understands. Context is put in front by callers.
struct Error {
    ErrorKind kind = ErrorKind::internal;
    std::string message;
    int error_number = 0; ///< the errno value that caused it; 0 if there is none
    ErrorSource source = ErrorSource::operation;

    /// The same error seen from one level higher: "CONTEXT: message".
    [[nodiscard]] Error in(std::string_view context) const;

    friend bool operator==(const Error& left, const Error& right) {
        return left.kind == right.kind && left.message == right.message;
    }
};

/// The error that an errno value stands for: "WHAT: strerror".
/// ENOENT, ENODEV, ENXIO: not_found; EACCES, EPERM: permission; ETIMEDOUT: timeout;
/// EBUSY, EEXIST, ENOTEMPTY: conflict; ECONNREFUSED, EHOSTUNREACH, ENETUNREACH: unreachable.
Error error_from_errno(int number, std::string_view what);

} // namespace twinsite

namespace twinsite {

template <typename T>
using Result = tl::expected<T, Error>;

using Status = Result<void>;

[[nodiscard]] inline tl::unexpected<Error> fail(ErrorKind kind, std::string message) {
    return tl::unexpected<Error>(Error{kind, std::move(message)});
}

[[nodiscard]] inline tl::unexpected<Error> fail(Error error) {
    return tl::unexpected<Error>(std::move(error));
}

/// What TRY gives: the value, or nothing of a Status. A value that nobody takes is a mistake: a
/// lock would be released at once. (Clang sees it through the macro, GCC does not.)
template <typename T>
[[nodiscard]] T take_value(Result<T>& result) {
    return std::move(*result);
}
inline void take_value(Status& /*result*/) {}

} // namespace twinsite

/// The value of an expression that gives a Result. Without one, the function that this stands in
/// returns the error:
///     const std::string text = TRY(read_file(path));
///     TRY(make_state_folder(folder));
#define TRY(...)                                                                                   \
    __extension__({                                                                                \
        auto tried = (__VA_ARGS__);                                                                \
        if (!tried) {                                                                              \
            return ::twinsite::fail(std::move(tried).error());                                     \
        }                                                                                          \
        ::twinsite::take_value(tried);                                                             \
    })
