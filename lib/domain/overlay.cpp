#include <twinsite/domain/overlay.hpp>

namespace twinsite::domain {

void add_overlay(site::Xml& disk, const site::Xml& original, const Overlay& overlay) {
    disk.add({"source", {{"file", overlay.file}}, {}});
    site::Xml source{"source",
                     {{"file", overlay.base}},
                     {{"seclabel", {{"model", "dac"}, {"relabel", "no"}}, {}}}};
    for (const site::Xml* holder : {&original, original.child("source")}) {
        if (const site::Xml* encryption =
                holder == nullptr ? nullptr : holder->child("encryption")) {
            source.add(*encryption);
        }
    }
    // The empty element keeps qemu from opening a backing file that the image names.
    disk.add({"backingStore",
              {{"type", "file"}},
              {{"format", {{"type", overlay.base_format}}, {}},
               std::move(source),
               {"backingStore", {}, {}}}});
}

std::string medium_of(const site::Xml& drive) {
    const site::Xml* source = drive.child("source");
    return source == nullptr ? "" : std::string(source->get("file"));
}

} // namespace twinsite::domain
