// Why a request has failed, in the terms in which a script decides what to do next.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/base/text.hpp>

namespace twinsite {

/// Carried in Error::error_number, above all errno values.
enum class ErrorCode {
    confirmation_required = 10'000,
    plan_changed,
    lock_busy,
    no_quorum,
    restarts_not_allowed,
    no_such_object,
    already_exists,
};

[[nodiscard]] inline Error with_code(ErrorCode code, Error error) {
    error.error_number = static_cast<int>(code);
    return error;
}

[[nodiscard]] inline Error conflict(ErrorCode code, std::string message) {
    return with_code(code, {ErrorKind::conflict, std::move(message)});
}

[[nodiscard]] inline bool has_code(const Error& error, ErrorCode code) {
    return error.error_number == static_cast<int>(code);
}

/// The error with the text of no_such().
[[nodiscard]] inline Error unknown_object(std::string_view what, std::string_view name,
                                          std::span<const std::string> known) {
    return with_code(ErrorCode::no_such_object,
                     {ErrorKind::invalid_config, no_such(what, name, known)});
}

/// The value of "code" in JSON. An error without an ErrorCode gets a general one.
[[nodiscard]] inline std::string_view code_of(const Error& error) {
    switch (static_cast<ErrorCode>(error.error_number)) {
    case ErrorCode::confirmation_required:
        return "confirmation-required";
    case ErrorCode::plan_changed:
        return "plan-changed";
    case ErrorCode::lock_busy:
        return "lock-busy";
    case ErrorCode::no_quorum:
        return "no-quorum";
    case ErrorCode::restarts_not_allowed:
        return "restarts-not-allowed";
    case ErrorCode::no_such_object:
        return "no-such-object";
    case ErrorCode::already_exists:
        return "already-exists";
    }
    if (error.kind == ErrorKind::timeout) {
        return "timeout";
    }
    if (error.kind == ErrorKind::permission) {
        return "permission-denied";
    }
    if (error.source == ErrorSource::cluster) {
        return "cluster-unavailable";
    }
    if (error.source == ErrorSource::request || error.kind == ErrorKind::invalid_config) {
        return "invalid-request";
    }
    if (error.kind == ErrorKind::unreachable) {
        return "unreachable";
    }
    return error.kind == ErrorKind::conflict ? "refused" : "failed";
}

} // namespace twinsite
