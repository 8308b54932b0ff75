#include "lib/deploy/look.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/errand.hpp>
#include <twinsite/deploy/session.hpp>

#include <fmt/format.h>
#include <grp.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

namespace twinsite::deploy {

namespace {

/// ssh(1): its own exit code, beside those of the program.
constexpr int ssh_failed = 255;
constexpr int not_found = 127;
constexpr int wrong_usage = 2;

/// The content comes last, so that a run which is killed leaves a file that still differs.
Status write_for_group(const NodeFile& file) {
    const group* found = ::getgrnam(file.group.c_str()); // NOLINT(concurrency-mt-unsafe)
    if (found == nullptr) {
        return fail(
            ErrorKind::not_installed,
            fmt::format("{} is for the group {}, and there is none", file.path, file.group));
    }
    const gid_t id = found->gr_gid;
    if (std::error_code unknown; !std::filesystem::exists(file.path, unknown)) {
        TRY(replace_file(file.path, "", file.mode));
    }
    if (::chown(file.path.c_str(), ::geteuid(), id) != 0 ||
        ::chmod(file.path.c_str(), file.mode) != 0) {
        return fail(error_from_errno(errno, file.path));
    }
    return rewrite_file(file.path, file.content);
}

Status write(const NodeFile& file) {
    const std::filesystem::path path(file.path);
    if (!path.is_absolute()) {
        return fail(ErrorKind::invalid_config, file.path + " is no absolute path");
    }
    std::error_code error;
    std::filesystem::create_directories(path.parent_path(), error);
    if (error) {
        return fail(error_from_errno(error.value(), path.parent_path().string()));
    }
    return file.group.empty() ? replace_file(path, file.content, file.mode) : write_for_group(file);
}

/// What a person does about it, for the three mistakes that everybody makes once.
std::string advice(std::string_view said, const std::string& node) {
    if (said.find("Host key verification failed") != std::string_view::npos) {
        return fmt::format("its host key is not known here: run \"ssh {}\" once, and compare the "
                           "fingerprint",
                           node);
    }
    if (said.find("Permission denied") != std::string_view::npos) {
        return fmt::format("it lets nobody in without a password: \"ssh-copy-id root@{}\" first",
                           node);
    }
    const auto all = lines(said);
    return all.empty() ? "ssh ended without a word" : printable(all.back(), 200);
}

Error what_ssh_says(const process::Output& output, const std::string& node) {
    switch (output.exit_code) {
    case ssh_failed:
        return {ErrorKind::unreachable, advice(trim(output.err), node)};
    case not_found:
        return {ErrorKind::not_installed, "the package twinsite is not installed on it"};
    case wrong_usage:
        return {ErrorKind::conflict, "its twinsite is older: install the same packages everywhere"};
    default:
        return {ErrorKind::internal, printable(output.error_text(), 200)};
    }
}

} // namespace

Result<Answer> carry_out(const Errand& errand, process::CommandRunner& runner, Clock& clock) {
    Answer answer;
    for (const NodeFile& file : errand.write) {
        TRY(write(file));
    }
    if (errand.run) {
        answer.output = TRY(
            runner.run({.argv = errand.run->argv, .input = errand.run->input, .environment = {}},
                       Deadline::after(clock, errand.run->timeout)));
    }
    if (errand.look && answer.output.ok()) {
        answer.report = look(*errand.look, runner, clock);
    }
    return answer;
}

Result<Answer> send(const Errand& errand, const std::string& node, const std::string& self,
                    std::string_view version, process::CommandRunner& runner, Clock& clock,
                    const Deadline& deadline) {
    if (node == self) {
        return carry_out(errand, runner, clock);
    }
    const auto output = TRY(runner.run(
        {.argv = over_ssh(node, "on-node"), .input = to_text(errand, version), .environment = {}},
        deadline));
    return output.ok() ? parse_answer(output.out) : fail(what_ssh_says(output, node));
}

} // namespace twinsite::deploy
