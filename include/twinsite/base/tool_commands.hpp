// The command lines of cibadmin and drbdadm. Callers run them locally, on a node or in a session.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace twinsite::cibadmin {

/// The exit status when an XPath matches nothing.
inline constexpr int no_such_object = 105;

inline std::vector<std::string> query(const std::string& xpath) {
    return {"cibadmin", "--query", "--xpath", xpath};
}

inline std::vector<std::string> remove(const std::string& xpath) {
    return {"cibadmin", "--delete", "--xpath", xpath};
}

/// Reads the XML from standard input. VERB: "--create", "--modify" or "--delete".
inline std::vector<std::string> edit(const std::string& verb, const std::string& scope) {
    return {"cibadmin", verb, "--scope", scope, "--xml-pipe"};
}

inline std::vector<std::string> set_admin_epoch(std::int64_t epoch) {
    return {"cibadmin", "--modify", "--xml-text",
            "<cib admin_epoch=\"" + std::to_string(epoch) + "\"/>"};
}

} // namespace twinsite::cibadmin

namespace twinsite::drbdadm {

/// WORDS: options, a verb, and RESOURCE, RESOURCE/VOLUME or RESOURCE:PEER.
inline std::vector<std::string> command(std::vector<std::string> words) {
    words.insert(words.begin(), "drbdadm");
    return words;
}

} // namespace twinsite::drbdadm
