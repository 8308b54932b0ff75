#include <twinsite/operations/effects.hpp>
#include <twinsite/operations/prediction.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

using site::Movement;
using site::MovementKind;

PlanEffect effect_on_vm(const std::string& name, const Movement& movement) {
    if (movement.kind == MovementKind::migrate) {
        return {fmt::format("VM {} migrates from {} to {}, with a short pause.", name,
                            movement.from, movement.to)};
    }
    if (movement.kind == MovementKind::start) {
        return {fmt::format("VM {} starts on {}.", name, movement.to)};
    }
    return {movement.kind == MovementKind::restart
                ? fmt::format("VM {} is restarted on {}.", name,
                              movement.to.empty() ? movement.from : movement.to)
                : fmt::format("VM {} is stopped.", name),
            true};
}

std::optional<PlanEffect> effect_on_lun(const std::string& name, const Movement& movement,
                                        const std::vector<Movement>& all) {
    const auto also = [&](MovementKind kind) {
        return std::ranges::any_of(all, [&](const Movement& other) {
            return other.resource == movement.resource && other.kind == kind;
        });
    };
    const std::string& node = movement.to.empty() ? movement.from : movement.to;
    switch (movement.kind) {
    case MovementKind::promote:
        return PlanEffect{
            also(MovementKind::demote) || also(MovementKind::stop)
                ? fmt::format("LUN {} moves to {}, and its I/O pauses meanwhile.", name, node)
                : fmt::format("LUN {} is served by {}.", name, node)};
    case MovementKind::demote:
        return also(MovementKind::promote)
                   ? std::nullopt
                   : std::optional(PlanEffect{fmt::format("LUN {} is not served.", name), true});
    case MovementKind::start:
        return PlanEffect{fmt::format("LUN {} replicates to {}.", name, node)};
    default:
        return PlanEffect{fmt::format("The replica of LUN {} on {} {}.", name, node,
                                      movement.kind == MovementKind::stop ? "stops" : "restarts"),
                          true};
    }
}

std::optional<PlanEffect> effect_of(const Movement& movement, const Prediction& prediction) {
    const std::string& id = movement.resource;
    if (movement.kind == MovementKind::fence) {
        return std::ranges::count(prediction.interruptions, movement) > 0
                   ? std::optional(PlanEffect{fmt::format("Host {} is fenced.", id), true})
                   : std::nullopt;
    }
    if (const std::string prefix = site::vm_id(""); id.starts_with(prefix)) {
        return effect_on_vm(id.substr(prefix.size()), movement);
    }
    if (const std::string prefix = site::mirror_id(""); id.starts_with(prefix)) {
        return effect_on_lun(id.substr(prefix.size()), movement, prediction.movements);
    }
    if (std::ranges::count(prediction.interruptions, movement) > 0) {
        return PlanEffect{fmt::format("Interrupted: {}.", site::to_text(movement)), true};
    }
    return std::nullopt;
}

} // namespace

void report_effects(Reporter& reporter, const std::vector<PlanEffect>& effects,
                    const std::vector<std::string>& details) {
    if (auto* capable = dynamic_cast<EffectReporter*>(&reporter)) {
        capable->effects(effects, details);
        return;
    }
    for (const std::string& line : details) {
        reporter.note(line);
    }
}

std::vector<PlanEffect> effects_of(const Prediction& prediction) {
    std::vector<PlanEffect> effects;
    for (const Movement& movement : prediction.movements) {
        if (auto effect = effect_of(movement, prediction)) {
            effects.push_back(*std::move(effect));
        }
    }
    for (const auto& each : prediction.starved) {
        effects.push_back(
            {fmt::format("Interrupted: {}. {}", site::to_text(each), site::remedy_for(each)),
             true});
    }
    if (prediction.when_maintenance_ends) {
        effects.push_back({"Nothing starts or stops until maintenance mode ends."});
        Prediction later;
        later.movements = *prediction.when_maintenance_ends;
        for (const Movement& movement : later.movements) {
            if (const auto effect = effect_of(movement, later)) {
                effects.push_back({"Then: " + effect->text, effect->risk});
            }
        }
    }
    if (effects.empty()) {
        effects.push_back({prediction.changes.empty() ? "The cluster's configuration is up to date."
                                                      : "No VM or LUN moves or stops."});
    }
    std::ranges::stable_partition(effects, &PlanEffect::risk);
    for (const std::string& note : prediction.notes) {
        effects.push_back({"Note: " + note});
    }
    return effects;
}

} // namespace twinsite::operations
