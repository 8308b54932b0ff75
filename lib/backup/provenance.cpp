#include <twinsite/backup/provenance.hpp>
#include <twinsite/base/format_version.hpp>

#include <fmt/format.h>

namespace twinsite::backup {

std::string to_text(const Provenance& provenance) {
    std::string text = fmt::format("version 1\nconsistency {}\n", provenance.consistency);
    for (const auto& [disk, source] : provenance.sources) {
        text +=
            fmt::format("source {} {} {} {}\n", disk, source.node, source.snapshot, source.offset);
    }
    return text;
}

Result<Provenance> parse_provenance(std::string_view text) {
    const std::string_view body = TRY(skip_version_line(text, provenance_file));
    Provenance provenance;
    for (const std::string_view line : lines(body)) {
        const auto words = split(line);
        const auto offset = parse_integer(words.size() == 5 ? words[4] : "", 0, INT64_MAX);
        if (words.size() == 2 && words[0] == "consistency") {
            provenance.consistency = printable(words[1]);
        } else if (offset && words[0] == "source") {
            provenance.sources[words[1]] = {words[2], words[3], *offset};
        } else {
            return fail(ErrorKind::protocol, fmt::format("{} is damaged", provenance_file));
        }
    }
    return provenance;
}

Provenance provenance_of(Store& store, const Manifest& manifest) {
    const auto file = manifest.files.find(provenance_file);
    return file == manifest.files.end()
               ? Provenance()
               : store.read_block(file->second).and_then(parse_provenance).value_or(Provenance());
}

} // namespace twinsite::backup
