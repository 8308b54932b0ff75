#include <twinsite/operations/json.hpp>
#include <twinsite/operations/progress.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace twinsite::operations {

Json to_json(const std::vector<site::Finding>& findings) {
    Json list = Json::array();
    for (const site::Finding& finding : findings) {
        list.push_back({{"code", finding.code},
                        {"severity", std::string(site::to_string(finding.severity))},
                        {"where", finding.where},
                        {"problem", finding.problem},
                        {"remedy", finding.remedy}});
        if (!finding.caused_by.empty()) {
            list.back()["caused_by"] = finding.caused_by;
        }
    }
    return list;
}

Json to_json(const std::vector<site::Movement>& movements) {
    Json list = Json::array();
    for (const site::Movement& movement : movements) {
        list.push_back({{"resource", movement.resource},
                        {"kind", std::string(site::to_string(movement.kind))},
                        {"from", movement.from},
                        {"to", movement.to},
                        {"reason", movement.reason}});
    }
    return list;
}

std::string local_time(std::int64_t at) {
    return at == 0 ? std::string{} : fmt::format("{:%Y-%m-%d %H:%M:%S}", fmt::localtime(at));
}

std::optional<TransferRate> ProgressMeter::update(const Progress& progress, TimePoint now,
                                                  Milliseconds interval) {
    const Transfer fresh{now, now, progress.done_bytes, progress.done_bytes};
    const auto entry = transfers_.try_emplace({progress.node, progress.what}, fresh).first;
    Transfer& transfer = entry->second;
    if (progress.done_bytes < transfer.last_bytes) {
        transfer = fresh;
    }
    const bool ends = progress.done_bytes == progress.total_bytes &&
                      progress.done_bytes != transfer.last_bytes &&
                      transfer.shown != transfer.started;
    transfer.last_bytes = progress.done_bytes;
    if (now == transfer.started || (!ends && now - transfer.shown < interval)) {
        return std::nullopt;
    }
    transfer.shown = now;
    const double seconds = std::chrono::duration<double>(now - transfer.started).count();
    TransferRate rate{static_cast<std::uint64_t>(
        static_cast<double>(progress.done_bytes - transfer.first_bytes) / seconds)};
    if (rate.bytes_per_second > 0 && progress.total_bytes >= progress.done_bytes) {
        rate.seconds_left = (progress.total_bytes - progress.done_bytes) / rate.bytes_per_second;
    }
    return rate;
}

std::string to_text(const Progress& progress, const TransferRate& rate) {
    const auto size = [](std::uint64_t bytes) {
        const double mib = static_cast<double>(bytes) / 1024 / 1024;
        return mib < 1024 ? fmt::format("{:.1f} MiB", mib) : fmt::format("{:.1f} GiB", mib / 1024);
    };
    std::string text =
        fmt::format("{}: {}, {}/s", progress.what,
                    progress.total_bytes == 0
                        ? size(progress.done_bytes)
                        : fmt::format("{}% of {}", progress.done_bytes * 100 / progress.total_bytes,
                                      size(progress.total_bytes)),
                    size(rate.bytes_per_second));
    if (const auto left = rate.seconds_left) {
        text += fmt::format(", {}:{:02}:{:02} left", *left / 3600, *left / 60 % 60, *left % 60);
    }
    return text;
}

} // namespace twinsite::operations
