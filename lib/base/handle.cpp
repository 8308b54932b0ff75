#include <twinsite/base/handle.hpp>

#include <dlfcn.h>
#include <unistd.h>

namespace twinsite {

void FileDescriptor::reset() {
    if (descriptor_ >= 0) {
        ::close(descriptor_);
        descriptor_ = -1;
    }
}

OpenedLibrary::OpenedLibrary(std::initializer_list<const char*> names) {
    for (const char* name : names) {
        library_ = library_ == nullptr ? ::dlopen(name, RTLD_NOW | RTLD_LOCAL) : library_;
    }
}

void* OpenedLibrary::symbol(const char* name) const {
    return library_ == nullptr ? nullptr : ::dlsym(library_, name);
}

} // namespace twinsite
