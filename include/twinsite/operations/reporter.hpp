// What an operation reports while it is planned and while it runs. The front end renders it.
#pragma once

#include <twinsite/site/finding.hpp>

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace twinsite::deploy {
struct Check;
}

namespace twinsite::operations {

using Json = nlohmann::ordered_json;
struct Plan;
struct Step;

/// The state of a long transfer. The front end derives the rate and the time left.
struct Progress {
    std::string node;
    std::string what;
    std::uint64_t done_bytes = 0;
    std::uint64_t total_bytes = 0; ///< 0: unknown
};

/// May be called from any thread.
class Reporter {
public:
    Reporter() = default;
    Reporter(const Reporter&) = delete;
    Reporter& operator=(const Reporter&) = delete;
    virtual ~Reporter() = default;

    /// A line for the operator, without a newline.
    virtual void note(const std::string& text) = 0;
    virtual void warning(const std::string& text) = 0;
    /// What the current step is doing now.
    virtual void activity(const std::string& node, const std::string& what) = 0;
    /// Cheap: the front end limits how often it is shown.
    virtual void progress(const Progress& progress) = 0;
    virtual void findings(const std::vector<site::Finding>& findings) = 0;
    virtual void checks(const std::vector<deploy::Check>& checks) = 0;
    /// Sets a member of the machine-readable result.
    virtual void result(const std::string& key, const Json& value) = 0;

    // Only the runner calls these.
    virtual void preview(const Plan& plan) = 0;
    virtual void step_started(const Step& step) = 0;
};

} // namespace twinsite::operations
