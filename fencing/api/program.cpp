#include "fencing/api/program.hpp"

#include <twinsite/base/markup.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace twinsite::fencing {

namespace {

std::string dashed(std::string name) {
    std::replace(name.begin(), name.end(), '_', '-');
    return name;
}

/// "-a, --ip=[ip]"
std::string command_line_form(const Option& option) {
    std::string form = option.letter == 0 ? "" : fmt::format("-{}, ", option.letter);
    form += "--" + dashed(option.name);
    if (!option.argument.empty()) {
        form += fmt::format("=[{}]", option.argument);
    }
    return form;
}

std::string_view type_name(Type type) {
    switch (type) {
    case Type::string:
        return "string";
    case Type::boolean:
        return "boolean";
    case Type::integer:
        return "integer";
    case Type::second:
        return "second";
    case Type::select:
        return "select";
    }
    return "string";
}

void add_parameter(std::string& xml, const Option& option, const std::string& name,
                   std::string_view relation) {
    const auto out = std::back_inserter(xml);
    fmt::format_to(out,
                   "\t<parameter name=\"{}\" unique=\"0\" required=\"{}\"{}>\n"
                   "\t\t<getopt mixed=\"{}\" />\n"
                   "\t\t<content type=\"{}\"",
                   name, option.required ? 1 : 0, relation,
                   escape_markup(command_line_form(option)), type_name(option.type));
    if (!option.default_value.empty()) {
        fmt::format_to(out, " default=\"{}\"", escape_markup(option.default_value));
    }
    if (option.choices.empty()) {
        xml += " />\n";
    } else {
        xml += ">\n";
        for (const std::string& choice : option.choices) {
            fmt::format_to(out, "\t\t\t<option value=\"{}\" />\n", escape_markup(choice));
        }
        xml += "\t\t</content>\n";
    }
    fmt::format_to(out, "\t\t<shortdesc lang=\"en\">{}</shortdesc>\n\t</parameter>\n",
                   escape_markup(option.shortdesc));
}

std::string value_text(const Option& option) {
    std::string text;
    if (!option.choices.empty()) {
        text += fmt::format(" One of {}.", join(option.choices, ", "));
    }
    if (!option.default_value.empty()) {
        text += fmt::format(" Default: {}.", option.default_value);
    }
    return text;
}

/// A text for man(7): no line starts with a control character, and no '-' becomes a hyphen.
std::string roff(std::string_view text) {
    std::string safe;
    for (const char c : text) {
        if (c == '\\') {
            safe += "\\e";
        } else if (c == '-') {
            safe += "\\-";
        } else {
            safe += c;
        }
    }
    return safe.starts_with('.') || safe.starts_with('\'') ? "\\&" + safe : safe;
}

std::string to_upper(std::string text) {
    std::transform(text.begin(), text.end(), text.begin(),
                   [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c; });
    return text;
}

} // namespace

const Option* Program::find(std::string_view option) const {
    std::string wanted(option);
    std::replace(wanted.begin(), wanted.end(), '-', '_');
    for (const Option& each : options) {
        if (each.name == wanted || (!each.old_name.empty() && each.old_name == wanted)) {
            return &each;
        }
    }
    return nullptr;
}

const std::vector<Option>& common_options() {
    static const std::vector<Option> all{
        {.name = "quiet",
         .letter = 'q',
         .type = Type::boolean,
         .shortdesc = "Do not write messages to stderr"},
        {.name = "verbose",
         .letter = 'v',
         .type = Type::boolean,
         .shortdesc = "Show each step on stderr"},
        {.name = "version",
         .letter = 'V',
         .type = Type::boolean,
         .shortdesc = "Print the version and exit"},
        {.name = "help",
         .letter = 'h',
         .type = Type::boolean,
         .shortdesc = "Print the options and exit"},
    };
    return all;
}

std::string metadata(const Program& program) {
    std::string xml = fmt::format(
        "<?xml version=\"1.0\" ?>\n<resource-agent name=\"{}\" shortdesc=\"{}\">\n"
        "<longdesc>{}</longdesc>\n"
        "<vendor-url></vendor-url>\n<parameters>\n",
        program.name, escape_markup(program.shortdesc), escape_markup(program.longdesc));
    for (const Option& option : program.options) {
        if (option.old_name.empty()) {
            add_parameter(xml, option, option.name, "");
            continue;
        }
        add_parameter(xml, option, option.name, fmt::format(" obsoletes=\"{}\"", option.old_name));
        add_parameter(xml, option, option.old_name, " deprecated=\"1\"");
    }
    xml += "</parameters>\n<actions>\n";
    for (const Action& action : program.actions) {
        fmt::format_to(std::back_inserter(xml), "\t<action name=\"{}\"{} />\n", action.name,
                       action.name == "on" ? " automatic=\"0\"" : "");
    }
    return xml + "</actions>\n</resource-agent>\n";
}

std::string manual(const Program& program) {
    std::string page =
        fmt::format(".TH {0} 8 \"\" \"twinsite {1}\" \"Fence agents\"\n"
                    ".SH NAME\n{2} \\- {3}\n"
                    ".SH SYNOPSIS\n.B {2}\n[options]\n.PP\nWithout arguments, options are read "
                    "from standard input, one \"name=value\" per line.\n"
                    ".SH DESCRIPTION\n{4}\n"
                    ".SH ACTIONS\n",
                    to_upper(program.name), TWINSITE_VERSION, program.name, roff(program.shortdesc),
                    roff(program.longdesc));
    const auto out = std::back_inserter(page);
    for (const Action& action : program.actions) {
        fmt::format_to(out, ".TP\n.B {}\n{}\n", roff(action.name), roff(action.description));
    }
    page += ".SH OPTIONS\n";
    for (const Option& option : program.options) {
        fmt::format_to(out, ".TP\n.B {}\n{}.{}\n(on standard input: {}{})\n",
                       roff(command_line_form(option)), roff(option.shortdesc),
                       roff(value_text(option)), roff(option.name),
                       option.old_name.empty() ? "" : roff(", or the old name " + option.old_name));
    }
    fmt::format_to(out, ".SH EXIT STATUS\n{}\n.SH SEE ALSO\npcs(8), stonith_admin(8)\n",
                   roff(program.exit_status));
    return page;
}

std::string usage(const Program& program) {
    std::string text = fmt::format("Usage:\n\t{} [options]\nOptions:\n", program.name);
    for (const Option& option : program.options) {
        fmt::format_to(std::back_inserter(text), "   {:<36} {}{}\n", command_line_form(option),
                       option.shortdesc, value_text(option));
    }
    return text;
}

bool print_document(const Program& program, const Input& input, std::string_view action) {
    const auto flag = [&](std::string_view name) {
        const auto found = input.values.find(name);
        return found != input.values.end() && parse_boolean(found->second).value_or(false);
    };
    if (flag("help")) {
        fmt::print("{}", usage(program));
    } else if (flag("version")) {
        fmt::print("{}\n", TWINSITE_VERSION);
    } else if (action == "metadata") {
        fmt::print("{}", metadata(program));
    } else if (action == "manpage") {
        fmt::print("{}", manual(program));
    } else {
        return false;
    }
    return true;
}

} // namespace twinsite::fencing
