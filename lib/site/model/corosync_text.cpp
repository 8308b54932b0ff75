#include <twinsite/base/text.hpp>
#include <twinsite/site/corosync_text.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

class Reader {
public:
    CorosyncText read(std::string_view text) {
        for (const std::string_view raw : lines(text)) {
            ++text_.number;
            if (const std::string_view line = trim(raw); !line.starts_with('#') && !take(line)) {
                text_.problem = "this \"}\" closes nothing";
                return std::move(text_);
            }
        }
        if (!sections_.empty()) {
            text_.problem =
                fmt::format("the section \"{}\" is never closed", printable(sections_.back().name));
        }
        return std::move(text_);
    }

private:
    struct Section {
        std::string name;
        std::size_t instance;
    };

    CorosyncText text_;
    std::vector<Section> sections_;
    std::size_t begun_ = 0;

    [[nodiscard]] std::string path() const {
        std::vector<std::string> names;
        for (const Section& section : sections_) {
            names.push_back(section.name);
        }
        return join(names, ".");
    }

    bool take(std::string_view line) {
        if (const auto brace = line.find('{'); brace != std::string_view::npos) {
            sections_.push_back({std::string(trim(line.substr(0, brace))), ++begun_});
            text_.members += path() == "nodelist.node" ? 1 : 0;
        } else if (const auto colon = line.find(':'); colon != std::string_view::npos) {
            text_.lines.push_back({path(), sections_.empty() ? 0 : sections_.back().instance,
                                   std::string(trim(line.substr(0, colon))),
                                   std::string(trim(line.substr(colon + 1)))});
        } else if (line.find('}') != std::string_view::npos) {
            if (sections_.empty()) {
                return false;
            }
            sections_.pop_back();
        }
        return true;
    }
};

} // namespace

std::string CorosyncText::value(std::string_view section, std::string_view key) const {
    const auto found = std::find_if(lines.rbegin(), lines.rend(), [&](const CorosyncLine& line) {
        return line.section == section && line.key == key;
    });
    return found == lines.rend() ? std::string() : found->value;
}

bool CorosyncText::protects() const {
    const bool by_default = parse_boolean(value("totem", "secauth")).value_or(false);
    const auto is_on = [&](std::string_view key) {
        const std::string word = value("totem", key);
        return word.empty() ? by_default : word != "none";
    };
    return is_on("crypto_cipher") || is_on("crypto_hash");
}

CorosyncText parse_corosync_text(std::string_view text) {
    return Reader().read(text);
}

} // namespace twinsite::site
