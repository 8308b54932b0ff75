#include <twinsite/arbiter/client.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/local_socket.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <system_error>

namespace twinsite::arbiter {

namespace {

constexpr std::size_t longest_reply = 1024UL * 1024UL;
constexpr std::array<std::string_view, 3> proofs{"given", "not-yet", "refused"};

tl::unexpected<Error> silent(std::string_view why) {
    return fail(
        ErrorKind::unreachable,
        fmt::format(
            "twinsite-arbiter is unreachable ({}): see \"systemctl status twinsite-arbiter\"",
            why));
}

Result<FileDescriptor> connect_to(const std::filesystem::path& file) {
    auto socket = connect_locally(file, SocketKind::stream);
    if (!socket) {
        const Error& error = socket.error(); // an exit reason is too short for the path
        return silent(error.error_number != 0 ? std::generic_category().message(error.error_number)
                                              : error.message);
    }
    return socket;
}

} // namespace

bool is_in_charge(const std::filesystem::path& configuration) {
    const auto text = read_file(configuration);
    if (!text) {
        return text.error().kind != ErrorKind::not_found;
    }
    for (const std::string_view line : lines(*text)) {
        const auto words = split(line, " \t:");
        if (words.size() == 2 && words[0] == "model" && words[1] == "arbiter") {
            return true;
        }
    }
    return false;
}

std::string text_of(const Reply& reply) {
    std::string reason = reply.reason;
    for (char& c : reason) {
        c = c == '\n' ? ' ' : c;
    }
    return fmt::format("{} {} {}\n", proofs.at(static_cast<std::size_t>(reply.proof)),
                       reply.revision, reason);
}

Result<Reply> parse_reply(std::string_view line) {
    const std::size_t first = line.find(' ');
    const std::size_t second = first == std::string_view::npos ? first : line.find(' ', first + 1);
    if (second != std::string_view::npos) {
        const auto revision =
            parse_integer(line.substr(first + 1, second - first - 1), 0, INT64_MAX);
        for (std::size_t i = 0; revision && i < proofs.size(); ++i) {
            if (line.substr(0, first) == proofs.at(i)) {
                return Reply{static_cast<Proof>(i), *revision,
                             std::string(trim(line.substr(second + 1)))};
            }
        }
    }
    return fail(ErrorKind::protocol, "twinsite-arbiter sent an invalid reply");
}

Result<Reply> ask(const std::vector<std::string>& words, Clock& clock, const Deadline& deadline,
                  const std::filesystem::path& socket_path) {
    const FileDescriptor socket = TRY(connect_to(socket_path));
    const std::string question = join(words, " ") + "\n";
    if (::send(socket.get(), question.data(), question.size(), MSG_NOSIGNAL) !=
        static_cast<ssize_t>(question.size())) {
        return silent("cannot send the request");
    }
    std::string answer;
    std::array<char, 4096> buffer{};
    while (!answer.ends_with('\n') && answer.size() < longest_reply) {
        pollfd waits{socket.get(), POLLIN, 0};
        const auto left = static_cast<int>(deadline.left(clock).count());
        if (::poll(&waits, 1, left) <= 0) {
            return silent("timed out");
        }
        const ssize_t got = ::read(socket.get(), buffer.data(), buffer.size());
        if (got <= 0) {
            return silent("connection closed");
        }
        answer.append(buffer.data(), static_cast<std::size_t>(got));
    }
    return parse_reply(answer);
}

} // namespace twinsite::arbiter
