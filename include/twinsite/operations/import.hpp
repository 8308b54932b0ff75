// Generates a topology from an existing cluster. Changes nothing.
#pragma once

#include <twinsite/operations/environment.hpp>
#include <twinsite/site/import.hpp>

namespace twinsite::operations {

struct ImportRequest {
    std::string cib{}; ///< a file or "-"; "" for the live cluster
    std::string corosync{};
    std::vector<std::string> drbd{};  ///< files and directories
    std::vector<std::string> sites{}; ///< SITE=NODE,NODE
    std::string site_attribute = "site";
};

/// The findings include every value that would keep the topology from being opened.
Result<site::Imported> import_topology(Environment& env, ImportRequest request);

} // namespace twinsite::operations
