#include "lib/site/model/domain_elements.hpp"

#include <twinsite/base/canonical.hpp>
#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/domain/editor.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/ids.hpp>

#include <algorithm>
#include <cctype>

namespace twinsite::site {

std::string mount_id(std::string_view lun) {
    return std::string("mount_").append(lun);
}

std::string mount_clone_id(std::string_view lun) {
    return mount_id(lun) + "-clone";
}

std::string image_path(const Lun& lun, std::string_view file) {
    return datastore::mount_point(lun.name).append("/").append(file);
}

std::string image_on(const Lun& lun, std::string_view path) {
    if (!lun.is_datastore()) {
        return "";
    }
    const std::string directory = image_path(lun, "");
    const std::string plain = canonical_path(path);
    return plain.starts_with(directory) ? plain.substr(directory.size()) : "";
}

bool is_image_name(std::string_view file) {
    const auto parts = split(file, "/");
    return file.ends_with(".qcow2") && file.size() <= 200 && join(parts, "/") == file &&
           std::ranges::none_of(parts, [](const auto& part) { return part.front() == '.'; }) &&
           std::ranges::all_of(file, [](unsigned char c) {
               return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '_' || c == '/';
           });
}

std::string disk_name(const Lun& lun, const Volume& volume, std::string_view file) {
    return file.empty() ? volume_name(lun, volume) : (lun.name + "/").append(file);
}

void set_image_source(Xml& disk, const Lun& lun, std::string_view file) {
    domain::set_image_file(disk, image_path(lun, file));
}

bool keeps_owner(const Xml& source) {
    return domain::read_source(domain::View(), domain::View(&source)).keeps_owner;
}

std::optional<std::int64_t> datastore_usage(const Lun& lun, const ClusterState& state) {
    const ResourceState* server =
        lun.is_datastore() ? state.resource(target_id(lun.name)) : nullptr;
    const NodeState* node = server == nullptr || server->running.empty()
                                ? nullptr
                                : state.node(server->running.front().node);
    const std::string name = datastore::usage_attribute(lun.name);
    if (node == nullptr || !node->online || !node->attributes.contains(name)) {
        return std::nullopt;
    }
    const auto percent = parse_integer(node->attributes.at(name), 0, 100);
    return percent ? std::optional(*percent) : std::nullopt;
}

} // namespace twinsite::site
