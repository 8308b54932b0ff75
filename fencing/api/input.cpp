#include "fencing/api/program.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <getopt.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>

namespace twinsite::fencing {

namespace {

std::string_view unquoted(std::string_view value) {
    if (value.size() >= 2 && value.front() == '"' && value.back() == '"') {
        return value.substr(1, value.size() - 2);
    }
    return value;
}

std::string dashed(std::string name) {
    std::replace(name.begin(), name.end(), '_', '-');
    return name;
}

std::vector<std::string> known_names(const Program& program) {
    std::vector<std::string> names;
    for (const Option& option : program.options) {
        names.push_back(option.name);
    }
    return names;
}

void take(const Program& program, Input& input, std::string_view key, std::string_view value) {
    if (key == "nodename") {
        input.node_name = value;
        return;
    }
    if (key == "nodeid") {
        return;
    }
    if (key == "option") { // what "action" was called once: ignored, it would be a reboot
        key = "action";
    }
    const Option* option = program.find(key);
    if (option == nullptr) {
        const std::string near = nearest(key, known_names(program));
        input.warnings.push_back(
            near.empty() ? fmt::format("ignoring unknown parameter \"{}\"", printable(key))
                         : fmt::format("ignoring unknown parameter \"{}\"; did you mean {}?",
                                       printable(key), near));
        return;
    }
    const std::string name = key == "port" ? "port" : option->name;
    input.values[name] = value;
}

/// getopt_long's tables, which point into strings that must outlive them.
struct GetoptTables {
    std::vector<std::string> names;
    std::vector<const Option*> meanings;
    std::vector<option> longs;
    std::string shorts = ":"; // a missing argument is told apart, and nothing is printed

    explicit GetoptTables(const Program& program)
        : program_(program) {
        for (const Option& one : program.options) {
            add(one.name, one);
            if (!one.old_name.empty() && one.name != "plug") {
                add(one.old_name, one);
            }
            if (one.letter != 0) {
                shorts += one.letter;
                shorts += one.argument.empty() ? "" : ":";
            }
        }
        for (std::size_t i = 0; i < names.size(); ++i) {
            longs.push_back({names[i].c_str(),
                             meanings[i]->argument.empty() ? no_argument : required_argument,
                             nullptr, static_cast<int>(256 + i)});
        }
        longs.push_back({});
    }

    [[nodiscard]] const Option* meaning(int code) const {
        if (code >= 256) {
            return meanings[static_cast<std::size_t>(code - 256)];
        }
        for (const Option& one : program_.options) {
            if (one.letter != 0 && one.letter == code) {
                return &one;
            }
        }
        return nullptr;
    }

private:
    void add(const std::string& name, const Option& one) {
        names.push_back(dashed(name));
        meanings.push_back(&one);
    }

    const Program& program_;
};

void count_verbose(Input& input) {
    const auto level = parse_integer(input.values["verbose_level"], 0, 100);
    input.values["verbose_level"] = fmt::format("{}", level.value_or(0) + 1);
}

tl::unexpected<Error> not_an_option(std::string_view word) {
    return fail(ErrorKind::invalid_config,
                fmt::format("\"{}\" is not an option; see --help", word));
}

constexpr std::size_t longest_input = 1024UL * 1024UL;

Result<std::string> read_stdin() {
    std::string text;
    std::array<char, 4096> buffer{};
    for (;;) {
        const ssize_t got = ::read(STDIN_FILENO, buffer.data(), buffer.size());
        if (got < 0) {
            return fail(error_from_errno(errno, "standard input"));
        }
        if (got == 0) {
            return text;
        }
        text.append(buffer.data(), static_cast<std::size_t>(got));
        if (text.size() > longest_input) {
            return fail(ErrorKind::invalid_config, "standard input is larger than 1 MiB");
        }
    }
}

} // namespace

Result<Input> read_input(const Program& program, std::span<const char* const> arguments) {
    if (arguments.size() > 1) {
        return read_command_line(program, arguments);
    }
    return read_stdin().map(
        [&](const std::string& text) { return read_stdin_text(program, text); });
}

Input read_stdin_text(const Program& program, std::string_view text) {
    Input input;
    for (std::string_view line : lines(text)) {
        line = trim(line);
        if (line.empty() || line.starts_with('#')) {
            continue;
        }
        const std::size_t equals = line.find('=');
        if (equals == std::string_view::npos) {
            input.warnings.push_back(
                fmt::format("\"{}\" is not key=value and is ignored", printable(line, 24)));
            continue;
        }
        take(program, input, trim(line.substr(0, equals)), unquoted(trim(line.substr(equals + 1))));
    }
    return input;
}

Result<Input> read_command_line(const Program& program, std::span<const char* const> arguments) {
    const GetoptTables tables(program);
    std::vector<char*> argv;
    for (const char* argument : arguments) {
        argv.push_back(const_cast<char*>(argument));
    }
    const int argc = static_cast<int>(argv.size());
    argv.push_back(nullptr);
    Input input;
    optind = 0; // start afresh: the scanner has a memory
    opterr = 0;
    for (;;) {
        const int code =
            ::getopt_long(argc, argv.data(), tables.shorts.c_str(), tables.longs.data(), nullptr);
        if (code == -1) {
            break;
        }
        const std::string word = printable(argv[static_cast<std::size_t>(std::max(optind, 1) - 1)]);
        if (code == ':') {
            return fail(ErrorKind::invalid_config, fmt::format("{} requires an argument", word));
        }
        if (code == '?') {
            return not_an_option(word);
        }
        const Option* option = tables.meaning(code);
        if (option->name == "verbose") {
            count_verbose(input);
        }
        input.values[option->name] = option->argument.empty() ? "1" : optarg;
    }
    if (optind < argc) {
        return not_an_option(printable(argv[static_cast<std::size_t>(optind)]));
    }
    return input;
}

} // namespace twinsite::fencing
