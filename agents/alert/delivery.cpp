#include "agents/alert/delivery.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::alert {

namespace {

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
                                        "\"=http,https\"\noutput = \"/dev/null\"\n",
                                        config_value(one_line(address)), config_value(body.dump())),
                            {}};
}

} // namespace

Result<process::Command> delivery(const Message& message, const std::string& recipient) {
    if (recipient.starts_with('/')) {
        return webhook(message, recipient);
    }
    if (is_mail_address(recipient)) {
        return mail(message, recipient);
    }
    return fail(ErrorKind::invalid_config,
                fmt::format("the recipient \"{}\" is neither an email address nor a file "
                            "containing a webhook URL: pcs alert recipient add ID value=...",
                            printable(recipient)));
}

} // namespace twinsite::alert
