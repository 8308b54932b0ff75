#include <twinsite/domain/source.hpp>

#include <fmt/format.h>

namespace twinsite::domain {

std::vector<View> View::children() const {
    std::vector<View> all;
    for (std::size_t i = 0; xml_ != nullptr && i < xml_->children.size(); ++i) {
        all.emplace_back(&xml_->children[i]);
    }
    return all;
}

Result<std::int64_t> Source::lun() const {
    const std::size_t slash = name.find('/');
    return slash == std::string::npos
               ? 0
               : parse_integer(trim(std::string_view(name).substr(slash + 1)), 0, INT64_MAX);
}

Result<Slice> Source::slice() const {
    if (!slice_text) {
        return Slice();
    }
    const std::int64_t offset = TRY(parse_integer(trim(slice_text->first), 0, INT64_MAX));
    const std::int64_t bytes = TRY(parse_integer(trim(slice_text->second), 0, INT64_MAX - offset));
    return Slice{offset, bytes};
}

std::string Source::describe() const {
    for (const std::string* place : {&name, &device, &file, &directory, &volume}) {
        if (!place->empty()) {
            return fmt::format("\"{}\"", printable(*place, 120));
        }
    }
    return present ? "a disk of an unknown kind" : "a disk without source";
}

Source source_of(const site::Xml& holder) {
    return source_of(View(&holder));
}

Uplink uplink_of(const site::Xml& nic) {
    return uplink_of(View(&nic));
}

} // namespace twinsite::domain
