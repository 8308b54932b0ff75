// A target that two nodes present at once. LIO exports a device-mapper device for each LUN, which
// leads to the LUN's path on the active node, and to a placeholder that fails all I/O on the other.
#pragma once

#include <twinsite/block/mapping.hpp>
#include <twinsite/target/lio.hpp>

#include <string_view>

namespace twinsite::target {

enum class AluaRole {
    standby, ///< start and stop create and remove the target
    active,  ///< start and stop switch it between active and standby
};

/// Whether any LUN of the target is active on this node.
Result<bool> is_alua_active(ConfigTree& tree, std::string_view iqn);

/// Calls for the two roles of one target must not overlap.
class AluaEngine final : public Engine {
public:
    struct Node {
        Engine& lio;
        ConfigTree& tree;
        BackingInspector& inspector;
        LioSupport& support;
        process::CommandRunner& runner;
        TimeLimit limit;
    };

    AluaEngine(const Node& node, AluaRole role)
        : node_(node)
        , role_(role) {}

    [[nodiscard]] std::string_view name() const override { return node_.lio.name(); }
    Result<Exported> observe(const Specification& wanted) override;
    Status start(const Specification& wanted, const Progress& progress) override;
    Status change_luns(const Specification& wanted, const Exported& found,
                       const Progress& progress) override;
    Status stop(std::string_view iqn, const Progress& progress) override;

    /// The mappings whose devices have grown, each with the new size.
    Result<block::Mappings> outgrown(const Specification& wanted);
    /// Applies the result of outgrown(). Waits for outstanding I/O.
    static Status grow(const block::Mappings& mappings);

private:
    Result<Exported> observe_as(AluaRole role, const Specification& wanted);
    /// Creates the devices, and returns WANTED with their paths.
    Result<Specification> on_placeholders(Specification wanted);
    Status build(const Specification& wanted, const Progress& progress);
    Status prepare_activation(const Specification& wanted, const Progress& progress);
    Status activate(const Specification& wanted, const Progress& progress);
    Status deactivate(std::string_view iqn, const Progress& progress);
    Status remove_device(const std::string& device) const;
    Status remove(std::string_view iqn, const Progress& progress);

    Node node_;
    AluaRole role_;
};

} // namespace twinsite::target
