#include "agents/alert/delivery.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>

namespace twinsite::alert {

namespace {

bool is_local_user(std::string_view text) {
    return !text.empty() && text[0] != '-' && text[0] != '.' &&
           std::ranges::all_of(text, [](unsigned char c) {
               return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.' || c == '+';
           });
}

bool is_mail_address(std::string_view text) {
    const auto at = text.find('@');
    return at != std::string_view::npos && at > 0 && at + 1 < text.size() && text[0] != '-' &&
           std::all_of(text.begin(), text.end(), [](char c) {
               return c > ' ' && c < '\x7f' &&
                      std::string_view("<>()[],;:\\\"").find(c) == std::string_view::npos;
           });
}

/// RFC 5322 wants ASCII there.
std::string subject(const Message& message) {
    constexpr std::size_t longest = 200;
    std::string text = one_line(fmt::format("[{}] {}", message.cluster, message.sentence), longest);
    std::replace_if(
        text.begin(), text.end(), [](char c) { return c < ' ' || c > '~'; }, '?');
    return text;
}

process::Command mail(const Message& message, const std::string& address) {
    return {{"/usr/sbin/sendmail", "-i", "--", address},
            fmt::format("To: {}\nSubject: {}\nMIME-Version: 1.0\nContent-Type: text/plain; "
                        "charset=utf-8\nContent-Transfer-Encoding: 8bit\nAuto-Submitted: "
                        "auto-generated\n\n{}.\n\n{}, reported by {}.\n",
                        address, subject(message), one_line(message.sentence),
                        one_line(message.time), one_line(message.teller)),
            {}};
}

/// A value in curl's configuration file (curl(1), --config).
std::string config_value(std::string_view text) {
    std::string out = "\"";
    for (const char c : text) {
        if (c == '"' || c == '\\') {
            out += '\\';
        }
        out += c;
    }
    return out + "\"";
}

/// {"text": ...} is what Slack, Mattermost, Rocket.Chat, Google Chat and Teams take.
Result<process::Command> webhook(const Message& message, const std::string& file) {
    const std::string address(trim(TRY(read_secret_file(file))));
    if (!address.starts_with("https://") && !address.starts_with("http://")) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("the first line of {} is not a webhook URL", file));
    }
    const nlohmann::json body{
        {"text", one_line(fmt::format("[{}] {}", message.cluster, message.sentence))}};
    return process::Command{{"curl", "--disable", "--config", "-"},
                            fmt::format("url = {}\ndata-raw = {}\n"
                                        "header = \"Content-Type: application/json\"\n"
                                        "fail\nsilent\nshow-error\nmax-time = 15\nproto = "
                                        "\"=http,https\"\noutput = \"/dev/null\"\n"
                                        "globoff\nretry = 2\nretry-max-time = 5\n"
                                        "write-out = \"%{{http_code}}\"\n",
                                        config_value(one_line(address)), config_value(body.dump())),
                            {}};
}

} // namespace

Result<process::Command> delivery(const Message& message, const std::string& recipient) {
    if (recipient.starts_with('/')) {
        return webhook(message, recipient);
    }
    if (is_mail_address(recipient) || is_local_user(recipient)) {
        return mail(message, recipient);
    }
    return fail(ErrorKind::invalid_config,
                fmt::format("the recipient \"{}\" is neither an email address nor a file "
                            "containing a webhook URL: pcs alert recipient add ID value=...",
                            printable(recipient)));
}

Status deliver(const Message& message, const std::string& recipient, process::CommandRunner& runner,
               const Deadline& deadline) {
    const process::Command command = TRY(delivery(message, recipient));
    const std::string status = TRY(runner.run_ok(command, deadline));
    // curl fails only from 400 on. Following a redirect would turn the POST into a GET.
    if (recipient.starts_with('/') && !parse_integer(status, 200, 299)) {
        return fail(
            ErrorKind::protocol,
            fmt::format(
                "the webhook answered with HTTP status {}: if it has moved, put its new URL in {}",
                printable(status), recipient));
    }
    return {};
}

} // namespace twinsite::alert
