// twinsite-libvirt-hook(8). It prints nothing on standard output, which libvirt reads as domain
// XML.
#include <twinsite/base/file.hpp>
#include <twinsite/guard/admission.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/xml/document.hpp>

#include <fmt/format.h>
#include <sysexits.h>
#include <unistd.h>

namespace {

using namespace twinsite;

Result<std::optional<std::string>> decide_on_input(guard::HookOperation operation) {
    const auto domain =
        TRY(read_input("-", xml::usual_limit).and_then(hypervisor::parse_live_domain));
    process::SystemCommandRunner runner;
    return guard::hook_refusal(operation, domain, runner, SystemClock());
}

} // namespace

int main(int argc, char** argv) {
    if (argc < 3) {
        fmt::print(stderr, "usage: twinsite-libvirt-hook DOMAIN OPERATION [ARGUMENT...] <XML\n"
                           "libvirt runs this program. See twinsite-libvirt-hook(8).\n");
        return EX_USAGE;
    }
    const std::string_view name = argv[1];
    const std::string_view operation = argv[2];
    if (operation != "prepare" && operation != "migrate") {
        return EX_OK;
    }
    const log::Session session(
        {.name = "twinsite-libvirt-hook", .use_stderr = false, .use_syslog = true});
    if (::access(guard::override_file, F_OK) == 0) {
        log::warning("admitting {} without a check, because {} exists", name, guard::override_file);
        return EX_OK;
    }
    const auto refusal = decide_on_input(operation == "migrate" ? guard::HookOperation::migrate
                                                                : guard::HookOperation::prepare);
    if (!refusal) {
        log::warning("admitting {} without a check: {}", name, refusal.error().message);
        return EX_OK;
    }
    if (const std::optional<std::string>& message = *refusal) {
        log::warning("refused: {}", *message);
        fmt::print(stderr, "{}\n", *message);
        return EX_NOPERM;
    }
    return EX_OK;
}
