// What a monitor hands to twinsited: which guest to watch, and what would have to change for the
// next monitor to find anything else.
#pragma once

#include "agents/vm/context.hpp"

#include <map>
#include <optional>
#include <string>

namespace twinsite::vm {

/// Files are stamped before they are read: what changes during the look spoils the proof.
class Evidence {
public:
    /// Before the domain's file is read. CONTEXT outlives it.
    explicit Evidence(const Context& context);
    /// Before libvirt is asked.
    void before_look_at(const DomainIdentity& identity);

    /// OUTCOME with its guest, when one runs. DEFINITION may be null.
    [[nodiscard]] ocf::Outcome added_to(ocf::Outcome outcome, const Definition* definition,
                                        const Observation& seen) const;

private:
    [[nodiscard]] bool leaves_nothing_to_do(const Definition& definition,
                                            const Observation& seen) const;

    const Context& context_;
    bool wanted_;
    std::string config_stamp_;
    std::string status_file_;
    std::string status_stamp_;
};

} // namespace twinsite::vm
