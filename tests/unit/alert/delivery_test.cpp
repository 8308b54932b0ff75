#include "agents/alert/delivery.hpp"
#include "tests/support/scratch_directory.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::alert {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

const Message message{.cluster = "metro",
                      .sentence = "VM rot failed on rz1-a (monitor): \"a\\b\"\nBcc: x@example.com",
                      .time = "03:12:05",
                      .teller = "rz1-b"};

TEST(AlertDelivery, a_mail_has_the_sentence_in_its_subject_and_no_header_of_somebody_else) {
    const auto command = delivery(message, "ops@example.com").value();
    EXPECT_THAT(command.argv,
                ::testing::ElementsAre("/usr/sbin/sendmail", "-i", "--", "ops@example.com"));
    EXPECT_THAT(command.input, HasSubstr("\nSubject: [metro] VM rot failed on rz1-a (monitor): "));
    EXPECT_THAT(command.input, Not(HasSubstr("\nBcc")));
    EXPECT_THAT(command.input, HasSubstr("\n\n03:12:05, reported by rz1-b.\n"));
}

TEST(AlertDelivery, a_local_user_is_a_recipient) {
    EXPECT_THAT(delivery(message, "root").value().argv,
                ::testing::ElementsAre("/usr/sbin/sendmail", "-i", "--", "root"));
}

TEST(AlertDelivery, the_address_of_a_webhook_is_a_secret) {
    const testing::ScratchDirectory scratch;
    const auto file = scratch.write("hook", "https://chat.example/T0/secret\n", 0600);
    const auto command = delivery(message, file).value();
    EXPECT_THAT(command.text(), Not(HasSubstr("secret")));
    EXPECT_THAT(command.input, HasSubstr("url = \"https://chat.example/T0/secret\"\n"));
    EXPECT_THAT(command.input, HasSubstr(R"(\\\"a\\\\b\\\" Bcc)"));
    const auto open = scratch.write("open", "https://chat.example/T0/secret\n", 0644);
    EXPECT_EQ(delivery(message, open).error().kind, ErrorKind::permission);
    const auto other = scratch.write("other", "file:///etc/passwd\n", 0600);
    EXPECT_EQ(delivery(message, other).error().kind, ErrorKind::invalid_config);
}

TEST(AlertDelivery, what_is_no_recipient_is_said) {
    for (const char* recipient :
         {"", "-t", "|cat", "./hook", "-f@example.com", "a@b c", "a@b,c@d", "@example.com"}) {
        const auto command = delivery(message, recipient);
        ASSERT_FALSE(command) << recipient;
        EXPECT_THAT(command.error().message, HasSubstr("neither an email address nor a file"));
    }
}

} // namespace
} // namespace twinsite::alert
