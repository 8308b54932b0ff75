
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/guard/permit.hpp>

#include <fcntl.h>

namespace twinsite::guard {

namespace {

std::filesystem::path permit_file(const std::filesystem::path& directory,
                                  std::string_view resource) {
    return directory / ("vm-" + join(split(resource, "/"), "_") + ".starting");
}

} // namespace

StartPermit StartPermit::for_action(std::string_view action, std::string_view resource,
                                    const std::filesystem::path& directory) {
    const bool wanted = action == "start" && make_state_folder(directory);
    return StartPermit(wanted ? permit_file(directory, resource) : std::filesystem::path());
}

// Unlike flock(2), these locks can be tested without being taken.
StartPermit::StartPermit(std::filesystem::path file)
    : file_(std::move(file)) {
    if (file_.empty()) {
        return;
    }
    lock_ =
        FileDescriptor(::open(file_.c_str(), O_RDONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
    struct flock range {};
    range.l_type = F_RDLCK;
    if (lock_.valid()) {
        ::fcntl(lock_.get(), F_OFD_SETLK, &range);
    }
}

StartPermit::~StartPermit() {
    if (lock_.valid()) {
        remove_file(file_);
    }
}

bool StartPermit::is_held(std::string_view resource, const std::filesystem::path& directory) {
    const FileDescriptor file(
        ::open(permit_file(directory, resource).c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
    struct flock range {};
    range.l_type = F_WRLCK;
    return file.valid() && ::fcntl(file.get(), F_OFD_GETLK, &range) == 0 && range.l_type != F_UNLCK;
}

} // namespace twinsite::guard
