#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>

namespace twinsite::config {

namespace {

using Path = std::span<const std::string_view>;

/// Places in a text; TO is behind the last character.
struct Range {
    std::size_t from = 0;
    std::size_t to = 0;
};

/// A member of an object: its key with the quotes, and its value.
struct Member {
    Range key;
    Range value;
};

/// Walks through JSON that was parsed before, so that it need not doubt its form; damaged text ends
/// it early.
class Scanner {
public:
    explicit Scanner(std::string_view text)
        : text_(text) {}

    /// The value at PATH.
    std::optional<Range> find(Path path) {
        Range value = whole();
        for (const std::string_view name : path) {
            const auto inside = members(value);
            const auto found = std::find_if(inside.begin(), inside.end(), [&](const Member& each) {
                return text_.substr(each.key.from + 1, each.key.to - each.key.from - 2) == name;
            });
            if (found == inside.end()) {
                return std::nullopt;
            }
            value = found->value;
        }
        return value.from < text_.size() ? std::optional(value) : std::nullopt;
    }

    /// Of the object at RANGE; none when it is something else.
    std::vector<Member> members(Range object) {
        std::vector<Member> all;
        if (object.from >= text_.size() || text_[object.from] != '{') {
            return all;
        }
        at_ = object.from + 1;
        while (skip_blanks() && text_[at_] == '"') {
            Member member{.key = {at_, 0}, .value = {}};
            skip_value();
            member.key.to = at_;
            if (!skip_blanks() || text_[at_] != ':') {
                break;
            }
            ++at_;
            skip_blanks();
            member.value.from = at_;
            skip_value();
            member.value.to = at_;
            all.push_back(member);
            if (!skip_blanks() || text_[at_] != ',') {
                break;
            }
            ++at_;
        }
        return all;
    }

    /// The next character from AT on that is neither white space nor part of a comment.
    std::size_t next_token(std::size_t at) {
        at_ = at;
        skip_blanks();
        return at_;
    }

    /// The start of the next line, if only comments follow AT on its own.
    std::optional<std::size_t> next_line(std::size_t at) {
        at_ = at;
        return skip_blanks(" \t\r") && text_[at_] == '\n' ? std::optional(at_ + 1) : std::nullopt;
    }

private:
    std::string_view text_;
    std::size_t at_ = 0;

    Range whole() {
        at_ = text_.starts_with("\xef\xbb\xbf") ? 3 : 0; // a byte order mark
        skip_blanks();
        return {at_, text_.size()};
    }

    bool skip_blanks(std::string_view blanks = " \t\r\n") {
        while (at_ < text_.size()) {
            if (text_.substr(at_).starts_with("//")) {
                at_ = std::min(text_.find('\n', at_), text_.size());
            } else if (text_.substr(at_).starts_with("/*")) {
                const std::size_t end = text_.find("*/", at_ + 2);
                at_ = end == std::string_view::npos ? text_.size() : end + 2;
            } else if (blanks.find(text_[at_]) != std::string_view::npos) {
                ++at_;
            } else {
                return true;
            }
        }
        return false;
    }

    void skip_string() {
        ++at_;
        while (at_ < text_.size() && text_[at_] != '"') {
            at_ += text_[at_] == '\\' ? 2 : 1;
        }
        at_ = std::min(at_ + 1, text_.size());
    }

    void skip_value() {
        std::size_t depth = 0;
        while (skip_blanks()) {
            const char c = text_[at_];
            if (c == '"') {
                skip_string();
            } else if (c == '{' || c == '[') {
                ++depth;
                ++at_;
            } else if (c == '}' || c == ']') {
                --depth;
                ++at_;
            } else if (depth == 0) {
                at_ = std::min(text_.find_first_of(" \t\r\n,}]/", at_), text_.size());
            } else {
                ++at_;
            }
            if (depth == 0) {
                return;
            }
        }
    }
};

std::string replaced(std::string_view text, Range range, std::string_view by) {
    return fmt::format("{}{}{}", text.substr(0, range.from), by, text.substr(range.to));
}

/// Where the line of AT begins; nothing when something else stands before it.
std::optional<std::size_t> line_of(std::string_view text, std::size_t at) {
    const std::size_t before = text.substr(0, at).find_last_not_of(" \t");
    if (before == std::string_view::npos || text[before] != '\n') {
        return std::nullopt;
    }
    return before + 1;
}

Error nothing_at(Path path) {
    return {ErrorKind::not_found,
            fmt::format("the topology has no /{}", fmt::join(path.begin(), path.end(), "/"))};
}

/// A member that comes last in OBJECT, on a line of its own where the others have theirs.
std::string with_new(std::string_view text, Range object, const std::vector<Member>& members,
                     std::string_view member) {
    const std::size_t brace = object.to - 1;
    if (members.empty()) {
        return replaced(text, {object.from + 1, brace}, fmt::format(" {} ", member));
    }
    const std::size_t first = members.front().key.from;
    const std::size_t last = members.back().value.to;
    const auto line = line_of(text, first);
    if (!line) {
        return replaced(text, {last, last}, fmt::format(", {}", member));
    }
    const std::string_view indent = text.substr(*line, first - *line);
    const auto end = line_of(text, brace);
    if (!end) {
        return replaced(text, {last, last}, fmt::format(",\n{}{}", indent, member));
    }
    // Behind a comment on the last one's line.
    return fmt::format("{},{}{}{}\n{}", text.substr(0, last), text.substr(last, *end - last),
                       indent, member, text.substr(*end));
}

/// The lines of MEMBER, with the comments beside and directly above it. AFTER: the end of the token
/// before it. Nothing if it shares a line with other tokens.
std::optional<Range> own_lines(std::string_view text, std::size_t after, Range member) {
    Scanner scanner(text);
    auto line = scanner.next_line(after);
    const auto end = scanner.next_line(member.to);
    if (!line || !end) {
        return std::nullopt;
    }
    std::size_t from = *line;
    while (const auto next = scanner.next_line(*line)) {
        if (trim(text.substr(*line, *next - *line)).empty()) {
            from = *next; // a comment above an empty line is a heading
        }
        line = next;
    }
    return Range{from, *end};
}

} // namespace

Result<std::string> set_string(std::string_view text, Path path, std::string_view value) {
    const auto range = Scanner(text).find(path);
    if (!range || text[range->from] != '"') {
        return fail(nothing_at(path));
    }
    return replaced(text, *range, fmt::format("\"{}\"", value));
}

Result<std::string> set_member(std::string_view text, Path path, std::string_view json) {
    Scanner scanner(text);
    if (const auto range = scanner.find(path)) {
        return replaced(text, *range, json);
    }
    const Path parent = path.first(path.size() - 1);
    const auto object = scanner.find(parent);
    if (!object || text[object->from] != '{') {
        return parent.empty()
                   ? Result<std::string>(fail(nothing_at(parent)))
                   : set_member(text, parent, fmt::format("{{ \"{}\": {} }}", path.back(), json));
    }
    const std::size_t last_brace = text.rfind('}');
    if (last_brace == std::string_view::npos || last_brace <= object->from) {
        return fail(nothing_at(parent));
    }
    const Range whole = parent.empty() ? Range{object->from, last_brace + 1} : *object;
    return with_new(text, whole, scanner.members(whole),
                    fmt::format("\"{}\": {}", path.back(), json));
}

Result<std::string> remove_member(std::string_view text, Path path) {
    Scanner scanner(text);
    const auto object = scanner.find(path.first(path.size() - 1));
    const auto value = scanner.find(path);
    if (!object || !value) {
        return fail(nothing_at(path));
    }
    const auto members = scanner.members(*object);
    const auto member = std::find_if(members.begin(), members.end(), [&](const Member& each) {
        return each.value.from == value->from;
    });
    const bool first = member == members.begin();
    const bool last = member + 1 == members.end();
    // The brace or comma before it.
    const std::size_t opener = first ? object->from : scanner.next_token((member - 1)->value.to);
    Range gone{member->key.from, last ? value->to : scanner.next_token(value->to) + 1};
    if (const auto whole = own_lines(text, opener + 1, gone)) {
        gone = *whole;
    } else if (last) {
        gone.from = text.find_last_not_of(" \t", gone.from - 1) + 1;
    } else {
        gone.to = text.find_first_not_of(" \t", gone.to);
    }
    const std::string rest = replaced(text, gone, "");
    return last && !first ? replaced(rest, {opener, opener + 1}, "") : rest;
}

Result<std::string> edit_members(std::string_view text, const std::vector<MemberEdit>& edits) {
    std::map<std::string_view, std::vector<MemberEdit>> nested;
    for (const MemberEdit& edit : edits) {
        if (edit.path.size() > 1) {
            nested[edit.path.front()].push_back(
                {{edit.path.begin() + 1, edit.path.end()}, edit.json});
        }
    }
    Scanner scanner(text);
    std::string result;
    std::size_t copied = 0;
    for (const auto& [key, value] : scanner.members(scanner.find({}).value_or(Range()))) {
        if (const auto inner = nested.extract(text.substr(key.from + 1, key.to - key.from - 2))) {
            result += text.substr(copied, value.from - copied);
            result +=
                TRY(edit_members(text.substr(value.from, value.to - value.from), inner.mapped()));
            copied = value.to;
        }
    }
    if (!nested.empty()) {
        return fail(nothing_at({&nested.begin()->first, 1}));
    }
    result += text.substr(copied);
    for (const MemberEdit& edit : edits) {
        if (const std::vector<std::string_view> path(edit.path.begin(), edit.path.end());
            path.size() == 1) {
            result = edit.json.empty() ? remove_member(result, path).value_or(result)
                                       : TRY(set_member(result, path, edit.json));
        }
    }
    return result;
}

} // namespace twinsite::config
