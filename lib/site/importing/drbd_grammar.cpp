#include "lib/site/importing/drbd_grammar.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace twinsite::site {

namespace importing {

namespace {

constexpr std::size_t deepest = 16;
constexpr std::size_t most_statements = 4096;

struct Token {
    std::string text;
    std::size_t line = 0;
    bool is_mark = false; ///< a brace or semicolon outside of quotes
};

bool has_invisible_character(const std::string& word) {
    return word.find("\u00a0") != std::string::npos ||
           std::ranges::any_of(word, [](unsigned char c) { return c < ' '; });
}

class Parser {
public:
    explicit Parser(const ImportFile& file)
        : file_(file) {}

    Result<std::vector<DrbdStatement>> run() {
        TRY(cut());
        std::vector<DrbdStatement> statements;
        TRY(read(statements, 0, 0));
        return statements;
    }

private:
    const ImportFile& file_;
    std::vector<Token> tokens_;
    std::size_t next_ = 0;
    bool skipping_ = false; ///< within what is commented out

    static bool is_skip(const DrbdStatement& statement) { return statement.word(0) == "skip"; }

    [[nodiscard]] Status wrong(std::size_t line, std::string_view what) const {
        return fail(
            ErrorKind::invalid_config,
            fmt::format(
                "{}:{}: {}; correct the file (check it with \"drbdadm dump\") and import again",
                printable(file_.name, 200), line, what));
    }

    /// From the quote at AT behind the one that closes it; a backslash keeps the next character.
    static bool read_quoted(std::string_view text, std::size_t& at, std::string& word) {
        for (++at; at < text.size() && text[at] != '\n'; ++at) {
            if (text[at] == '"') {
                ++at;
                return true;
            }
            at += text[at] == '\\' && at + 1 < text.size() && text[at + 1] != '\n' ? 1 : 0;
            word += text[at];
        }
        return false;
    }

    /// Words, quoted or not, and the three marks of DRBD's grammar.
    Status cut() {
        const std::string_view text = file_.text;
        std::size_t at = 0;
        std::size_t line = 1;
        while (at < text.size()) {
            const char c = text[at];
            if (c == '\n') {
                ++line;
                ++at;
            } else if (c == ' ' || c == '\t' || c == '\r') {
                ++at;
            } else if (c == '#') {
                at = std::min(text.find('\n', at), text.size());
            } else if (c == '{' || c == '}' || c == ';') {
                tokens_.push_back({std::string(1, c), line, true});
                ++at;
            } else if (c == '"') {
                Token quoted{{}, line};
                if (!read_quoted(text, at, quoted.text)) {
                    return wrong(line, "unterminated quoted string");
                }
                tokens_.push_back(std::move(quoted));
            } else {
                const std::size_t end =
                    std::min(text.find_first_of(" \t\r\n{};#\"", at), text.size());
                tokens_.push_back({std::string(text.substr(at, end - at)), line});
                at = end;
            }
        }
        return {};
    }

    /// Up to the brace that closes the section that OPENED in that line, or the end of the file.
    Status read(std::vector<DrbdStatement>& statements, std::size_t depth, std::size_t opened) {
        DrbdStatement statement;
        while (next_ < tokens_.size()) {
            Token& token = tokens_[next_++];
            if (!token.is_mark) {
                if (statement.words.empty() && !skipping_ && has_invisible_character(token.text)) {
                    return wrong(token.line,
                                 "the line has a non-breaking space or a control character");
                }
                statement.words.push_back(std::move(token.text));
                continue;
            }
            if (token.text == "}") {
                if (!statement.words.empty()) {
                    return wrong(token.line, "a semicolon is missing before \"}\"");
                }
                return depth == 0 ? wrong(token.line, "unmatched \"}\"") : Status{};
            }
            if (token.text == "{") {
                if (depth == deepest) {
                    return wrong(token.line, "sections are nested too deeply");
                }
                statement.is_section = true;
                const bool skipped = std::exchange(skipping_, skipping_ || is_skip(statement));
                if (depth > 0 && !skipping_ &&
                    (statement.word(0) == "resource" || statement.word(0) == "common")) {
                    return wrong(opened, fmt::format("the \"{{\" in this line is not closed before "
                                                     "line {}, where \"{}\" begins",
                                                     token.line, statement.word(0)));
                }
                TRY(read(statement.inside, depth + 1, token.line));
                skipping_ = skipped;
            }
            if (!statement.words.empty() || statement.is_section) {
                statements.push_back(std::move(statement));
            }
            if (depth > 0 && statements.size() > most_statements) {
                return wrong(opened, fmt::format("the section has more than {} statements",
                                                 most_statements));
            }
            statement = {};
        }
        if (!statement.words.empty()) {
            return wrong(tokens_.back().line, "the file ends within a statement");
        }
        return depth == 0 ? Status{} : wrong(opened, "the \"{\" in this line is never closed");
    }
};

} // namespace

Result<std::vector<DrbdStatement>> parse_drbd(const ImportFile& file) {
    return Parser(file).run();
}

} // namespace importing

std::vector<std::string> drbd_includes(const ImportFile& file) {
    std::vector<std::string> patterns;
    const auto statements = importing::parse_drbd(file);
    if (statements) { // if not, import_cib says what is wrong
        for (const importing::DrbdStatement& statement : *statements) {
            if (statement.word(0) == "include" && statement.words.size() == 2) {
                patterns.push_back(statement.words[1]);
            }
        }
    }
    return patterns;
}

} // namespace twinsite::site
