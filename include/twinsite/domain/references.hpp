// Every <source> through which a domain can reach storage. Pure.
#pragma once

#include <twinsite/domain/source.hpp>

#include <vector>

namespace twinsite::domain {

enum class Access { read, shared, exclusive };

template <Element E>
Access access_of(const E& device) {
    if (device.child("readonly") || device.child("transient") ||
        device.attribute("device") == "cdrom") {
        return Access::read;
    }
    return device.child("shareable") ? Access::shared : Access::exclusive;
}

template <Element E>
struct Reference {
    E element; ///< the <source>
    Source source;
    Access access = Access::exclusive;
    bool is_copy = false; ///< the destination of a block job, which the guest does not depend on
};

template <Element E>
void collect_references(const E& holder, Access access, bool is_copy,
                        std::vector<Reference<E>>& found) {
    for (const E& part : holder.children()) {
        if (part.is("source")) {
            found.push_back({part, read_source(holder, part), access, is_copy});
        }
        collect_references(part, part.is("backingStore") ? Access::read : access,
                           is_copy || part.is("mirror"), found);
    }
}

/// ROOT is a domain, a <disk> or a <hostdev>. FIRMWARE is the <disk> of its firmware volume, if
/// any. Elements of unknown kinds are searched too, so that nothing is overlooked.
template <Element E>
std::vector<Reference<E>> references_of(const E& root, const E& firmware) {
    std::vector<E> holders = root.child("devices").children();
    if (root.is("disk") || root.is("hostdev")) {
        holders.push_back(root);
    }
    holders.insert(holders.end(), {root.child("os"), firmware});
    std::vector<Reference<E>> found;
    for (const E& holder : holders) {
        if (!holder.is("interface")) { // its <source dev> is a network device
            collect_references(holder, access_of(holder), false, found);
        }
    }
    return found;
}

} // namespace twinsite::domain
