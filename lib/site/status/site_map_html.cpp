#include "lib/site/status/site_map_parts.hpp"

#include <twinsite/base/markup.hpp>
#include <twinsite/site/availability.hpp>
#include <twinsite/site/paths.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace page {

std::string part(std::string_view id, std::string_view title) {
    return fmt::format("<section class=\"part\" aria-labelledby=\"{0}\"><h2 id=\"{0}\">{1}</h2>\n",
                       id, title);
}

std::string_view colour(const SiteMap& map, std::string_view home) {
    return !map.sites.empty() && home == map.sites.front() ? "home0" : "home1";
}

std::string vm_box(const SiteMap& map, const VmEntry& vm) {
    std::string fault;
    if (vm.disabled && vm.node.empty()) {
        fault = " <small>disabled</small>";
    } else if (!vm.outage.empty() && (vm.place == Place::home || vm.place == Place::away)) {
        fault = " <span class=\"bad\">unavailable</span>";
    } else if (vm.place == Place::home && !vm.apart && !vm.degraded.empty()) {
        fault = " <span class=\"warn\">degraded</span>";
    } else if (vm.apart || vm.place != Place::home) {
        fault = fmt::format(" <span class=\"{}\">{}{}</span>",
                            vm.place == Place::away && !vm.apart ? "warn" : "bad",
                            to_string(vm.place), vm.apart ? ", apart from its LUN" : "");
    }
    return fmt::format("<span class=\"vm {}\">{}{}</span>", colour(map, vm.vm->home),
                       escape_markup(vm.vm->name), fault);
}

} // namespace page

namespace {

std::string head(std::string_view title) {
    return fmt::format("<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">"
                       "<meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">"
                       "<title>{}</title><style>{}</style></head><body>\n",
                       escape_markup(title), page::style);
}

std::string_view lun_class(const LunEntry& lun) {
    if (!lun.outage.empty() || (lun.place == Place::stopped && !lun.disabled)) {
        return "bad";
    }
    return lun.place == Place::home && lun.degraded.empty() && !lun.disabled ? "ok" : "warn";
}

std::string lun_words(const LunEntry& lun) {
    if (lun.place == Place::beyond) {
        return "beyond the cut";
    }
    const std::string node = lun.promoted_on.empty() ? "nowhere" : escape_markup(lun.promoted_on);
    if (lun.disabled || !lun.outage.empty()) {
        return node + (lun.disabled ? ", disabled" : ", unavailable");
    }
    return node + (lun.degraded.empty() ? "" : ", degraded");
}

class Page {
public:
    explicit Page(const SiteMap& map)
        : map_(map) {}

    std::string text(const std::vector<Finding>& findings) {
        const ClusterVerdict verdict = verdict_of(findings);
        const bool ok = verdict == ClusterVerdict::ok;
        out_ = head(ok ? map_.cluster : fmt::format("{}: {}", map_.cluster, to_string(verdict)));
        out_ += fmt::format(
            "<header><h1>Cluster {}: <span class=\"verdict {}\">{}</span>, {}</h1>\n",
            escape_markup(map_.cluster),
            ok ? "ok" : (verdict == ClusterVerdict::warning ? "warn" : "bad"), to_string(verdict),
            map_.quorate ? "has quorum" : "<span class=\"bad\">NO QUORUM</span>");
        if (!map_.seen_at.empty()) {
            out_ += fmt::format("<p>As of {}</p>\n", escape_markup(map_.seen_at));
        }
        out_ += "<nav><a href=\"#findings\">Findings</a> <a href=\"#luns\">LUNs</a> "
                "<a href=\"#votes\">Votes</a> <a href=\"#capacity\">Capacity</a></nav></header>\n"
                "<main>";
        if (!ok) {
            list(findings);
        }
        out_ += "<div class=\"sites\">\n";
        for (std::size_t i = 0; i < map_.sites.size(); ++i) {
            site(map_.sites[i]);
        }
        out_ += "</div>\n<p><small>Colours show the home site:";
        for (const std::string& name : map_.sites) {
            out_ += fmt::format(" <span class=\"vm {}\">{}</span>", page::colour(map_, name),
                                escape_markup(name));
        }
        out_ += "</small></p>\n";
        out_ += page::wiring(map_);
        luns();
        out_ += page::votes(map_);
        preview();
        out_ += page::capacity(map_);
        if (ok) {
            list(findings);
        }
        out_ += "</main></body></html>\n";
        return std::move(out_);
    }

private:
    const SiteMap& map_;
    std::string out_;

    void site(const std::string& name) {
        out_ += fmt::format("<section class=\"site\" aria-label=\"{0}\"><h2>{0}</h2>\n",
                            escape_markup(name));
        for (const NodeEntry& node : map_.nodes) {
            if (node.node->site != name) {
                continue;
            }
            out_ += fmt::format("<h3>{} <span class=\"{}\">{}</span></h3>",
                                escape_markup(node.node->name),
                                node.state == "online" ? "ok" : (node.planned ? "warn" : "bad"),
                                escape_markup(node.state));
            const std::int64_t usable = node.node->usable_mib();
            if (node.node->compute && usable > 0 && !is_beyond_cut(map_, node.node->name)) {
                constexpr std::int64_t nearly_full = 90;
                out_ += fmt::format("{}<small>{} of {} MiB</small><br>",
                                    page::bar(node.used_mib, usable, nearly_full), node.used_mib,
                                    usable);
            }
            for (const VmEntry& entry : map_.vms) {
                if (entry.node == node.node->name) {
                    out_ += page::vm_box(map_, entry);
                }
            }
            out_ += "\n";
        }
        std::string stopped;
        std::string beyond;
        bool planned = true;
        for (const VmEntry& entry : map_.vms) {
            if (entry.node.empty() && entry.vm->home == name) {
                (entry.place == Place::beyond ? beyond : stopped) += page::vm_box(map_, entry);
                planned = planned && (entry.disabled || entry.place == Place::beyond);
            }
        }
        out_ += beyond.empty() ? "" : "<h3>running in the other partition</h3>" + beyond;
        out_ += stopped.empty() ? ""
                                : fmt::format("<h3{}>not running</h3>{}",
                                              planned ? "" : " class=\"bad\"", stopped);
        out_ += "</section>\n";
    }

    void luns() {
        out_ += page::part("luns", "LUNs") + "<table class=\"luns\"><tr><th>LUN</th><th>home</th>"
                                             "<th>promoted</th><th>copies</th></tr>\n";
        for (const LunEntry& lun : map_.luns) {
            std::string copies;
            for (const CopyEntry& copy : lun.copies) {
                const bool good = copy.running && copy.state == CopyState::good;
                copies += fmt::format("{}{} <span class=\"{}\">{}</span>",
                                      copies.empty() ? "" : "<br>", escape_markup(copy.node),
                                      good ? "ok" : "bad", escape_markup(to_string(copy.state)));
            }
            if (const std::string& node = lun.lun->mirror.tiebreaker; !node.empty()) {
                copies += fmt::format("<br>{} <span class=\"{}\">tiebreaker{}</span>",
                                      escape_markup(node), lun.tiebreaker_missing ? "bad" : "ok",
                                      lun.tiebreaker_missing ? ", missing" : "");
            }
            for (const Portal& portal : lun.lun->portals()) {
                const PortalSummary paths = summarize_paths(lun, portal);
                copies += fmt::format("<br>{}, fabric {} <span class=\"{}\">{}</span>",
                                      escape_markup(portal.node), portal.fabric + 1,
                                      paths.healthy ? "ok" : "warn", escape_markup(paths.text));
            }
            out_ += fmt::format(
                "<tr><td><span class=\"vm {}\">{}</span></td><td data-label=\"home:\">{}</td>"
                "<td data-label=\"promoted:\" class=\"{}\">{}</td><td>{}</td></tr>\n",
                page::colour(map_, lun.lun->home), escape_markup(lun.lun->name),
                escape_markup(lun.lun->home), lun_class(lun), lun_words(lun), copies);
        }
        out_ += "</table></section>\n";
    }

    /// If the sites lost each other now: the direction in which each LUN diverges.
    void preview() {
        out_ += page::part("preview", "If the inter-site link fails now") +
                "<table><tr><th>LUN</th><th>resync</th><th>VMs</th></tr>\n";
        for (const LunEntry& lun : map_.luns) {
            std::string direction = "<span class=\"bad\">not promoted</span>";
            for (const std::string& site : map_.sites) {
                if (!lun.site.empty() && site != lun.site) {
                    direction =
                        fmt::format("{} &rarr; {}", escape_markup(lun.site), escape_markup(site));
                }
            }
            std::string still;
            for (const VmEntry& vm : map_.vms) {
                const bool uses = std::find(vm.vm->luns.begin(), vm.vm->luns.end(),
                                            lun.lun->name) != vm.vm->luns.end();
                if (uses && vm.apart) {
                    still += fmt::format(" {}", escape_markup(vm.vm->name));
                }
            }
            out_ += fmt::format("<tr><td>{}</td><td>{}</td><td class=\"bad\">{}</td></tr>\n",
                                escape_markup(lun.lun->name), direction,
                                still.empty() ? "" : "I/O suspended:" + still);
        }
        out_ += "</table></section>\n";
    }

    void list(const std::vector<Finding>& findings) {
        out_ += page::part("findings", "Findings");
        if (findings.empty()) {
            out_ += "<p class=\"ok\">none</p>";
        }
        for (const Finding& finding : findings) {
            out_ +=
                fmt::format("<p><b class=\"{}\">{}</b> {} <code>{}</code><br>{}<br><i>{}</i></p>\n",
                            finding.severity == Severity::notice
                                ? "ok"
                                : (finding.severity == Severity::warning ? "warn" : "bad"),
                            is_outage(finding) ? "outage" : to_string(finding.severity),
                            escape_markup(finding.where), escape_markup(finding.code),
                            escape_markup(finding.problem), escape_markup(finding.remedy));
        }
        out_ += "</section>\n";
    }
};

} // namespace

std::string to_html(const SiteMap& map, const std::vector<Finding>& findings) {
    return Page(map).text(findings);
}

std::string failure_to_html(std::string_view reason, std::string_view seen_at) {
    return fmt::format(
        "{}<main><h1>Cluster: <span class=\"bad\">not known</span></h1>\n<p>As of {}, this node "
        "cannot determine the cluster state: {}</p>\n<p>Open this page on another node, or run "
        "\"twinsite status\".</p>\n</main></body></html>\n",
        head("Cluster state unknown"), escape_markup(seen_at), escape_markup(reason));
}

} // namespace twinsite::site

namespace twinsite::site::page {

const std::string_view style = R"(
:root{color-scheme:light dark;--bg:#fff;--fg:#1b1f24;--box:#f3f5f8;--line:#c8d0da;--home0:#b3261e;--home1:#1f5fbf;--bad:#b3261e;--ok:#1a6e38;--warn:#7d5200}
@media(prefers-color-scheme:dark){:root{--bg:#14171b;--fg:#e6e9ee;--box:#1e242b;--line:#3a4450;--home0:#ff8a80;--home1:#82b1ff;--bad:#ff8a80;--ok:#7bd89a;--warn:#f0c060}}
*{box-sizing:border-box}
body{background:var(--bg);color:var(--fg);font:16px/1.4 system-ui,sans-serif;margin:1rem auto;padding:0 1rem;max-width:72rem;overflow-wrap:anywhere}
.sites{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(17rem,100%),1fr));gap:1rem}
.site,.part{background:var(--box);border:1px solid var(--line);border-radius:.5rem;padding:.75rem}
h1{font-size:1.4rem}h2{font-size:1.15rem;margin:.2rem 0 .5rem}h3{font-size:1rem;margin:.8rem 0 .2rem}p{margin:.6rem 0 0}
.bar{height:.6rem;background:var(--line);border-radius:.3rem;overflow:hidden;margin-top:.2rem}.bar i{display:block;height:100%;background:var(--ok)}.bar i.full{background:var(--bad)}
.vm{display:inline-block;border:2px solid;border-left-width:.5rem;border-radius:.4rem;padding:.1rem .5rem;margin:.15rem .2rem .15rem 0;max-width:100%}
.home0{border-color:var(--home0)}.home1{border-color:var(--home1)}.bad{color:var(--bad);font-weight:600}.ok{color:var(--ok)}
table{border-collapse:collapse;width:100%}td,th{border-bottom:1px solid var(--line);padding:.25rem .4rem;text-align:left;vertical-align:top;min-width:4em}
.part{margin:1rem 0}.warn{color:var(--warn);font-weight:600}.verdict{text-transform:uppercase}
nav{margin:.4rem 0 .8rem}nav a{color:var(--home1);display:inline-block;padding:.2rem .8rem .2rem 0}
.wire{display:grid;grid-template-columns:minmax(0,1fr) clamp(2.5rem,14vw,9rem) minmax(0,1fr);padding:.5rem 0;border-top:1px solid var(--line)}
.wire .lun{border-width:2px;border-style:solid;border-radius:.4rem;padding:.2rem .5rem;align-self:center}
.wire .right{text-align:right}
.wire .across{position:relative;min-height:.3rem}
.across svg{position:absolute;inset:0;width:100%;height:100%}
.arrow{width:100%;height:1.5rem;align-self:center}
.arrow *{stroke:var(--ok);fill:var(--ok);stroke-width:2}
.arrow.broken *{stroke:var(--bad);fill:var(--bad)}
.arrow.broken line{stroke-dasharray:6 5}
.crossing{stroke:var(--bad);stroke-width:3}
.wire .lun.copy{border-style:dashed}
.far{display:block;text-align:right}.right .far{text-align:left}.far .vm{margin:.15rem 0}
@media(max-width:34rem){.luns tr:first-child{display:none}.luns tr{display:block;border-bottom:1px solid var(--line);padding:.3rem 0}
.luns td{display:block;border:0;padding:.1rem 0}.luns td::before{content:attr(data-label) " "}}
)";

namespace {

std::int64_t room_of(const NodeEntry& node) {
    return is_available(node) ? std::max<std::int64_t>(0, node.node->usable_mib()) : 0;
}

std::int64_t memory_of_vms(const SiteMap& map, std::string_view home) {
    std::int64_t sum = 0;
    for (const VmEntry& vm : map.vms) {
        sum += home.empty() || present_home(map, vm.vm->home) == home ? vm.vm->memory_mib : 0;
    }
    return sum;
}

std::string line(const Loss& loss) {
    constexpr std::int64_t all = 100;
    const std::string what =
        loss.host.empty() ? fmt::format("site {}", loss.site) : fmt::format("host {}", loss.host);
    const std::string where = loss.host.empty()
                                  ? "in the other site"
                                  : fmt::format("on the other hosts of {}", loss.site);
    return fmt::format(
        "<h3>{}{}</h3>{}<small>{} MiB of VMs, {} MiB {}</small>\n", escape_markup(what),
        loss.needed_mib > loss.room_mib ? R"( <span class="bad">does not fit</span>)" : "",
        bar(loss.needed_mib, loss.room_mib, all), loss.needed_mib, loss.room_mib,
        escape_markup(where));
}

} // namespace

std::string bar(std::int64_t used, std::int64_t room, std::int64_t full) {
    constexpr std::int64_t whole = 100;
    const std::int64_t percent = room <= 0 ? (used > 0 ? whole + 1 : 0) : used * whole / room;
    return fmt::format("<div class=\"bar\"><i{} style=\"width:{}%\"></i></div>",
                       percent > full || used > room ? " class=\"full\"" : "",
                       std::min(whole, percent));
}

std::vector<Loss> losses(const SiteMap& map) {
    std::vector<Loss> all;
    for (const std::string& site : map.sites) {
        std::int64_t elsewhere = 0;
        std::int64_t here = 0;
        for (const NodeEntry& node : map.nodes) {
            (node.node->site == site ? here : elsewhere) += room_of(node);
        }
        // Memory is of no use to VMs that would lose their last replica.
        const auto usable = [&](const std::string& lost, std::int64_t room) {
            return lun_lost_with(map, lost).empty() ? room : 0;
        };
        all.push_back({site, "", memory_of_vms(map, {}), usable(site, elsewhere)});
        for (const NodeEntry& node : map.nodes) {
            if (node.node->site == site && room_of(node) > 0) {
                all.push_back({site, node.node->name, memory_of_vms(map, site),
                               usable(node.node->name, here - room_of(node))});
            }
        }
    }
    return all;
}

std::string capacity(const SiteMap& map) {
    std::string out = part("capacity", "Failover capacity") + "<div class=\"sites\">\n";
    const std::vector<Loss> all = losses(map);
    for (const std::string& site : map.sites) {
        out += "<div>";
        for (const Loss& loss : all) {
            out += loss.site == site ? line(loss) : "";
        }
        out += "</div>\n";
    }
    return out + "</div><p><small>These are totals; twinsite check verifies that each VM fits on a "
                 "host.</small></p></section>\n";
}

} // namespace twinsite::site::page
