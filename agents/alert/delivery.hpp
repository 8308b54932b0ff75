// How a sentence reaches people: by mail, or through the webhook of a chat or paging service.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/process/command.hpp>

#include <string>
#include <string_view>

namespace twinsite::alert {

struct Message {
    std::string cluster;
    std::string sentence;
    std::string time;   ///< for people
    std::string teller; ///< the node that speaks
};

/// The command that sends MESSAGE to RECIPIENT: a mail address, or a file whose first line is the
/// webhook's address, which is a secret and in no argument. Errors: those of the file;
/// invalid_config for what is neither.
Result<process::Command> delivery(const Message& message, const std::string& recipient);

/// Runs that command. Succeeds only if sendmail or the webhook has accepted the message.
Status deliver(const Message& message, const std::string& recipient, process::CommandRunner& runner,
               const Deadline& deadline);

} // namespace twinsite::alert
