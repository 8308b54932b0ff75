// The node attributes by which the mirror speaks to the cluster.
#pragma once

#include "ocf/request.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/mirror/memory.hpp>
#include <twinsite/process/command.hpp>

#include <filesystem>
#include <string>
#include <string_view>

namespace twinsite::mirror {

// Where the cluster learns how fit this replica is: the transient node attribute master-RESOURCE.

class PromotionScore {
public:
    PromotionScore() = default;
    PromotionScore(const PromotionScore&) = delete;
    PromotionScore& operator=(const PromotionScore&) = delete;
    virtual ~PromotionScore() = default;

    /// Makes sure that the CIB has it. SCORE as Pacemaker writes it: a number or -INFINITY.
    virtual Status publish(const std::string& score, const Deadline& deadline) = 0;
    virtual Status withdraw(const Deadline& deadline) = 0;
    /// Whether publishing SCORE is known to change nothing.
    virtual bool is_published(const std::string& /*score*/, const Deadline& /*deadline*/) {
        return false;
    }
};

/// Through crm_attribute of HA_SBIN_DIR.
class CrmAttributeScore final : public PromotionScore {
public:
    CrmAttributeScore(const ocf::Request& request, process::CommandRunner& runner);

    Status publish(const std::string& score, const Deadline& deadline) override;
    Status withdraw(const Deadline& deadline) override;
    bool is_published(const std::string& score, const Deadline& deadline) override;

private:
    Result<std::string> run(const std::string& what, const Deadline& deadline);

    std::string program_;
    std::string refresh_;
    std::string resource_;
    process::CommandRunner& runner_;
};

// What only this node knows of a mirror, shown to the cluster for `twinsite status` and its
// metrics, as node attributes called mirror-FACT-RESOURCE.

class ShownFacts {
public:
    /// RUN is where notes live until the next boot. RUNNER and CLOCK outlive this object.
    ShownFacts(std::string resource, std::filesystem::path run, process::CommandRunner& runner,
               Clock& clock)
        : resource_(std::move(resource))
        , run_(std::move(run))
        , runner_(runner)
        , clock_(clock) {}

    /// Costs nothing while VALUE stays the same, for an hour: Pacemaker forgets attributes when the
    /// node leaves the cluster. What the cluster does not take is shown the next time.
    void show(std::string_view fact, const std::string& value, UnixTime now,
              const Deadline& deadline) const;
    /// It no longer holds. Costs nothing when it was not shown.
    void withdraw(std::string_view fact, const Deadline& deadline) const;

    [[nodiscard]] std::string attribute(std::string_view fact) const;

private:
    [[nodiscard]] std::filesystem::path note(std::string_view fact) const;

    std::string resource_;
    std::filesystem::path run_;
    process::CommandRunner& runner_;
    Clock& clock_;
};

} // namespace twinsite::mirror
