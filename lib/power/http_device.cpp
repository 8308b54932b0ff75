#include <twinsite/base/text.hpp>
#include <twinsite/power/device.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::power {

namespace {

/// No service has more outlets than that.
constexpr std::size_t longest_list = 1024;

class HttpDevice final : public PowerDevice {
public:
    HttpDevice(HttpModel model, std::unique_ptr<http::Client> client)
        : model_(std::move(model))
        , client_(std::move(client)) {}

    [[nodiscard]] std::optional<std::string> canonical(std::string_view text) const override {
        const auto number = parse_integer(text, 1, 65535);
        return number && model_.follow.empty() ? std::optional(std::string(text)) : std::nullopt;
    }

    Result<std::vector<Outlet>> list(const Deadline& deadline) override {
        TRY(look(deadline));
        std::vector<Outlet> outlets;
        for (const Known& known : known_) {
            outlets.push_back(known.outlet.outlet);
        }
        return outlets;
    }

    Result<std::vector<OutletReading>> read(std::span<const std::string> identifiers,
                                            const Deadline& deadline) override {
        TRY(known_.empty() || model_.follow.empty() ? look(deadline)
                                                    : look_again(identifiers, deadline));
        std::vector<OutletReading> readings;
        for (const std::string& identifier : identifiers) {
            const Known* known = find(identifier);
            readings.push_back(known == nullptr ? OutletReading{OutletState::unknown,
                                                                "the device has no such outlet"}
                                                : known->outlet.reading);
        }
        return readings;
    }

    Status command(const std::string& identifier, OutletCommand command,
                   const Deadline& deadline) override {
        return send(identifier, deadline, [&](const HttpOutlet& outlet) {
            return http_command(model_, outlet, command);
        });
    }

    Result<WriteProof> prove_write(const std::string& identifier,
                                   const Deadline& deadline) override {
        if (!model_.no_operation) {
            return WriteProof::impossible;
        }
        return send(identifier, deadline,
                    [&](const HttpOutlet& outlet) { return http_no_operation(model_, outlet); })
            .map([] { return WriteProof::proven; });
    }

private:
    struct Known {
        HttpOutlet outlet;
        std::string path; ///< of its own document, where it has one
    };

    /// What REQUEST_FOR makes of the outlet.
    template <typename RequestFor>
    Status send(const std::string& identifier, const Deadline& deadline,
                const RequestFor& request_for) {
        if (known_.empty()) {
            TRY(look(deadline));
        }
        const Known* known = find(identifier);
        if (known == nullptr) {
            return fail(ErrorKind::not_found, "the device has no such outlet");
        }
        if (known->outlet.ambiguous) {
            return fail(ErrorKind::conflict, "the device reports the outlet twice");
        }
        const Result<http::Request> request = request_for(known->outlet);
        if (!request) {
            return fail(request.error());
        }
        return client_->send(*request, deadline).map([](const std::string&) {});
    }

    Status look(const Deadline& deadline) {
        known_.clear();
        const auto answer = TRY(client_->send(model_.list, deadline));
        if (!model_.follow.empty()) {
            return follow(answer, deadline);
        }
        auto outlets = TRY(http_outlets(model_, answer));
        for (HttpOutlet& outlet : outlets) {
            known_.push_back({std::move(outlet), {}});
        }
        return {};
    }

    /// A document on the way to the outlets, and the unit it belongs to.
    struct Found {
        std::string path;
        std::string text;
        std::string unit;
    };

    /// Services give long lists in parts.
    Result<std::vector<std::string>> links_of(const std::string& step, std::string text,
                                              const Deadline& deadline) {
        auto links = TRY(http_links(step, text));
        for (std::string next = http_next_part(step, text); !next.empty();
             next = http_next_part(step, text)) {
            auto part = TRY(client_->send({.method = "GET", .path = next, .body = {}}, deadline));
            text = std::move(part);
            const auto more = TRY(http_links(step, text));
            links.insert(links.end(), more.begin(), more.end());
            if (more.empty() || links.size() > longest_list) {
                return fail(ErrorKind::protocol, "the device's list of outlets is too long");
            }
        }
        return links;
    }

    Status follow(const std::string& first, const Deadline& deadline) {
        std::vector<Found> found{{{}, first, {}}};
        for (const std::string& step : model_.follow) {
            std::vector<Found> next;
            for (const Found& from : found) {
                const auto links = TRY(links_of(step, from.text, deadline));
                for (const std::string& path : links) {
                    auto text =
                        TRY(client_->send({.method = "GET", .path = path, .body = {}}, deadline));
                    next.push_back({path, std::move(text), from.unit});
                    if (&step == &model_.follow.front()) {
                        next.back().unit = http_unit(model_, next.back().text);
                    }
                }
            }
            found = std::move(next);
        }
        return keep(found);
    }

    Status keep(const std::vector<Found>& found) {
        std::vector<HttpOutlet> outlets;
        std::vector<std::string> units;
        std::vector<std::string> paths;
        for (const Found& document : found) {
            if (auto outlet = http_outlet(model_, document.text)) {
                outlets.push_back(std::move(*outlet));
                units.push_back(document.unit);
                paths.push_back(document.path);
            }
        }
        tell_apart(outlets, units);
        for (std::size_t i = 0; i < outlets.size(); ++i) {
            known_.push_back({std::move(outlets[i]), paths[i]});
        }
        return known_.empty() ? Status(fail(ErrorKind::protocol, "the device reports no outlets"))
                              : Status{};
    }

    /// Only the documents of the wanted outlets.
    Status look_again(std::span<const std::string> identifiers, const Deadline& deadline) {
        for (Known& known : known_) {
            if (std::find(identifiers.begin(), identifiers.end(), known.outlet.outlet.identifier) ==
                identifiers.end()) {
                continue;
            }
            const auto document =
                TRY(client_->send({.method = "GET", .path = known.path, .body = {}}, deadline));
            auto outlet = http_outlet(model_, document);
            if (!outlet || outlet->device_identifier != known.outlet.device_identifier) {
                return fail(ErrorKind::protocol, "the device returned data for another outlet");
            }
            if (!known.outlet.ambiguous) {
                known.outlet.reading = std::move(outlet->reading);
                known.outlet.paths = std::move(outlet->paths);
            }
        }
        return {};
    }

    [[nodiscard]] const Known* find(const std::string& identifier) const {
        const auto found = std::find_if(known_.begin(), known_.end(), [&](const Known& known) {
            return known.outlet.outlet.identifier == identifier;
        });
        return found == known_.end() ? nullptr : &*found;
    }

    HttpModel model_;
    std::unique_ptr<http::Client> client_;
    std::vector<Known> known_;
};

} // namespace

std::unique_ptr<PowerDevice> make_http_device(HttpModel model,
                                              std::unique_ptr<http::Client> client) {
    return std::make_unique<HttpDevice>(std::move(model), std::move(client));
}

} // namespace twinsite::power
