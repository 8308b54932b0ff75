#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/block/facts.hpp>

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

namespace twinsite::block {

namespace {

std::int64_t number_in(const std::filesystem::path& file, std::int64_t otherwise) {
    const auto text = read_file(file, 64);
    return text ? parse_integer(trim(*text), 0, INT32_MAX).value_or(otherwise) : otherwise;
}

} // namespace

DeviceFacts facts_of(const std::string& number, const std::filesystem::path& sys) {
    std::error_code failed;
    const auto device = sys / "dev/block" / number;
    const auto target = std::filesystem::read_symlink(device, failed);
    if (failed) {
        return {};
    }
    // A partition has no queue of its own.
    const bool partition = std::filesystem::exists(device / "partition", failed);
    const auto disk = partition ? device / ".." : device;
    DeviceFacts facts;
    facts.name = target.filename().string();
    facts.read_only =
        number_in(device / "ro", 0) != 0 || (partition && number_in(disk / "ro", 0) != 0);
    facts.sector =
        static_cast<unsigned>(number_in(disk / "queue/logical_block_size", facts.sector));
    return facts;
}

namespace {

/// More than any real stack has; ends a circle that sysfs should not have.
constexpr std::size_t most = 256;

void add(const std::filesystem::path& folder, std::vector<std::string>& names) {
    std::error_code failed;
    const auto device = std::filesystem::canonical(folder, failed);
    const std::string name = device.filename().string();
    if (failed || names.size() >= most ||
        std::find(names.begin(), names.end(), name) != names.end()) {
        return;
    }
    names.push_back(name);
    for (const auto& slave : std::filesystem::directory_iterator(device / "slaves", failed)) {
        add(slave.path(), names);
    }
    if (std::filesystem::exists(device / "partition", failed)) {
        add(device.parent_path(), names);
    }
}

} // namespace

Result<std::string> device_number(const std::filesystem::path& path) {
    struct stat facts {};
    if (::stat(path.c_str(), &facts) != 0) {
        return fail(error_from_errno(errno, path.string()));
    }
    const dev_t device = S_ISBLK(facts.st_mode) ? facts.st_rdev : facts.st_dev;
    return fmt::format("{}:{}", major(device), minor(device));
}

std::vector<std::string> stack_of(const std::string& number, const std::filesystem::path& sys) {
    std::vector<std::string> names;
    add(sys / "dev/block" / number, names);
    return names;
}

} // namespace twinsite::block
