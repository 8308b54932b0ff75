#include <twinsite/base/text.hpp>
#include <twinsite/site/corosync_text.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

constexpr std::size_t largest_corosync_file = 1024UL * 1024;
constexpr std::size_t most_corosync_nodes = 1024;
constexpr std::size_t deepest_corosync_section = 16;
constexpr std::size_t longest_corosync_path = 255; // Corosync's own limit

class Reader {
public:
    CorosyncText read(std::string_view text) {
        if (text.size() > largest_corosync_file) {
            refuse(fmt::format("the file is larger than {} bytes", largest_corosync_file));
            return std::move(text_);
        }
        for (const std::string_view raw : lines(text)) {
            ++text_.number;
            if (const std::string_view line = trim(raw); !line.starts_with('#') && !take(line)) {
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
        std::string path;
    };

    CorosyncText text_;
    std::vector<Section> sections_;
    std::size_t begun_ = 0;

    [[nodiscard]] std::string path() const {
        return sections_.empty() ? "" : sections_.back().path;
    }

    bool refuse(std::string problem) {
        text_.problem = std::move(problem);
        return false;
    }

    bool take(std::string_view line) {
        if (const auto brace = line.find('{'); brace != std::string_view::npos) {
            const std::string name(trim(line.substr(0, brace)));
            sections_.push_back({name, ++begun_, sections_.empty() ? name : path() + "." + name});
            if (sections_.size() > deepest_corosync_section) {
                return refuse(fmt::format("sections are nested deeper than {} levels",
                                          deepest_corosync_section));
            }
            if (path().size() > longest_corosync_path) {
                return refuse(fmt::format("the section's path is longer than {} characters",
                                          longest_corosync_path));
            }
            if (path() == "nodelist.node" && ++text_.members > most_corosync_nodes) {
                return refuse(fmt::format("there are more than {} nodes", most_corosync_nodes));
            }
        } else if (const auto colon = line.find(':'); colon != std::string_view::npos) {
            text_.lines.push_back({path(), sections_.empty() ? 0 : sections_.back().instance,
                                   std::string(trim(line.substr(0, colon))),
                                   std::string(trim(line.substr(colon + 1)))});
        } else if (line.find('}') != std::string_view::npos) {
            if (sections_.empty()) {
                return refuse("this \"}\" closes nothing");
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
