// Owners of what Pacemaker's library hands out.
#pragma once

#include <twinsite/base/handle.hpp>

#include <crm/cib.h>
#include <crm/common/xml.h>

namespace twinsite::cluster {

/// It frees more than libxml2 would.
using XmlTree = CHandle<xmlNode, free_xml>;

inline void close_session(cib_t* session) {
    session->cmds->signoff(session);
    cib_delete(session);
}

using Session = CHandle<cib_t, close_session>;

} // namespace twinsite::cluster
