// The <disk> of a domain's firmware volume (base/firmware_state.hpp).
#pragma once

#include <twinsite/base/firmware_state.hpp>
#include <twinsite/xml/document.hpp>

#include <string>

namespace twinsite::xml {

/// Empty if DOMAIN has none. "virsh metadata" gives all elements the namespace prefix; this removes
/// it from the document again.
inline Element firmware_disk(const Element& domain) {
    Element state = domain.child("metadata").child("state", firmware_state::namespace_uri);
    if (Element prefixed = state.child("disk", firmware_state::namespace_uri)) {
        std::string text = prefixed.dump();
        const std::string prefix = std::string(firmware_state::namespace_prefix) + ":";
        for (const std::string start : {"<", "</"}) {
            for (auto at = text.find(start + prefix); at != std::string::npos;
                 at = text.find(start + prefix, at)) {
                text.erase(at + start.size(), prefix.size());
            }
        }
        prefixed.remove();
        state.add(text);
    }
    return state.child("disk");
}

} // namespace twinsite::xml
