#include <twinsite/domain/editor.hpp>

#include <algorithm>
#include <initializer_list>

namespace twinsite::domain {

namespace {

using site::Xml;

void erase_parts(Xml& parent, std::initializer_list<std::string_view> names) {
    std::erase_if(parent.children,
                  [&](const Xml& part) { return std::ranges::count(names, part.name) > 0; });
}

/// For a TYPE of disk that needs no login.
void remove_source(Xml& disk, std::string_view type) {
    erase_parts(disk, {"source", "backingStore", "auth"});
    disk.set("type", type);
}

} // namespace

void set_block_device(Xml& disk, const std::string& path) {
    remove_source(disk, "block");
    disk.add({"source", {{"dev", path}}, {}});
}

void set_iscsi_volume(Xml& disk, const std::string& name, const std::string& address) {
    Xml source{"source",
               {{"protocol", "iscsi"}, {"name", name}},
               {{"host", {{"name", address}, {"port", "3260"}}, {}}}};
    std::ranges::copy_if(
        disk.ensure("source").children, std::back_inserter(source.children),
        [](const Xml& part) { return part.name == "auth" || part.name == "initiator"; });
    erase_parts(disk, {"source", "backingStore"});
    disk.set("type", "network");
    disk.add(std::move(source));
}

void set_image_file(Xml& disk, const std::string& path) {
    remove_source(disk, "file");
    disk.ensure("driver").set("name", "qemu");
    disk.ensure("driver").set("type", "qcow2");
    disk.add({"source", {{"file", path}}, {}})
        .add({"seclabel", {{"model", "dac"}, {"relabel", "no"}}, {}});
}

void set_medium(Xml& drive, const std::string& path) {
    remove_source(drive, "file");
    std::erase_if(drive.ensure("target").attributes,
                  [](const auto& pair) { return pair.first == "tray"; });
    if (!path.empty()) {
        drive.ensure("driver").set("type", "raw");
        drive.add({"source", {{"file", path}, {"startupPolicy", "optional"}}, {}});
    }
}

void clear_location(Xml& disk) {
    disk.ensure("source").attributes.clear();
}

void add_slice(Xml& disk, std::int64_t bytes) {
    disk.ensure("source").ensure("slices").add(
        {"slice", {{"type", "storage"}, {"offset", "0"}, {"size", std::to_string(bytes)}}, {}});
}

void set_initiator(Xml& disk, const std::string& name) {
    disk.ensure("source").ensure("initiator").ensure("iqn").set("name", name);
}

void add_login(Xml& disk, const std::string& user, const std::string& usage) {
    disk.ensure("source")
        .add({"auth", {{"username", user}}, {}})
        .add({"secret", {{"type", "iscsi"}, {"usage", usage}}, {}});
}

void remove_login(Xml& disk) {
    erase_parts(disk, {"auth"});
    erase_parts(disk.ensure("source"), {"auth"});
}

void set_plain_contents(Xml& disk) {
    erase_parts(disk, {"backingStore", "encryption"});
    erase_parts(disk.ensure("source"), {"encryption"});
}

void copy_encryption(const Xml& original, Xml& disk) {
    const Xml* source = original.child("source");
    const Xml* inner = source == nullptr ? nullptr : source->child("encryption");
    set_plain_contents(disk);
    if (inner != nullptr) {
        disk.ensure("source").add(*inner);
    } else if (const Xml* outer = original.child("encryption")) {
        disk.add(*outer);
    }
}

} // namespace twinsite::domain
