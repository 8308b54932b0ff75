// A PDU's answers over SNMP and HTTP, with real families; and families themselves.
#include "tests/fuzz/input.hpp"

#include <twinsite/power/http_model.hpp>
#include <twinsite/power/model.hpp>
#include <twinsite/power/outlet.hpp>
#include <twinsite/power/snmp_model.hpp>

#include <algorithm>

using namespace twinsite::power;

namespace {

const Model& family(const char* name) {
    static const LoadedModels all = load_models(TWINSITE_FUZZ_MODELS).value();
    return *std::find_if(all.models.begin(), all.models.end(),
                         [&](const Model& model) { return model.name == name; });
}

/// Rows below the columns that a family walks, with numbers and values from INPUT.
std::vector<VarBind> bindings(const SnmpModel& model, twinsite::fuzz::Input& input) {
    std::vector<VarBind> all;
    const auto columns = list_columns(model, true);
    while (!input.bytes().empty() && all.size() < 64 && !columns.empty()) {
        auto numbers = columns[input.choice(static_cast<unsigned>(columns.size()))].numbers();
        for (unsigned depth = input.choice(5); depth > 0; --depth) {
            const unsigned number = input.choice(256);
            numbers.push_back(number > 250 ? 0xffffffffU - number : number);
        }
        const unsigned value = input.choice(256);
        switch (input.choice(4)) {
        case 0:
            all.push_back({Oid(numbers), SnmpValue(std::int64_t{value})});
            break;
        case 1:
            all.push_back({Oid(numbers), SnmpValue(std::int64_t{value} << 55U)});
            break;
        case 2:
            all.push_back({Oid(numbers), SnmpValue(input.text().substr(0, value % 16))});
            break;
        default:
            all.push_back({Oid(numbers), SnmpValue(Missing{})});
        }
    }
    return all;
}

void read_snmp(const char* name, twinsite::fuzz::Input& input) {
    const SnmpModel& model = *family(name).snmp;
    const auto answers = bindings(model, input);
    for (const OutletRow& row : outlets_of(model, answers)) {
        twinsite::fuzz::survive(state_objects(model, row.row), list_name(row.outlet));
    }
    twinsite::fuzz::survive(decode(model, answers));
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    twinsite::fuzz::Input input(data, size);
    switch (input.choice(6)) {
    case 0:
        twinsite::fuzz::survive(parse_models(input.text()));
        break;
    case 1:
        if (const auto outlets = http_outlets(*family("netio-json").http, input.text())) {
            for (const HttpOutlet& each : *outlets) {
                const std::string name = list_name(each.outlet);
                twinsite::fuzz::require(name.find_first_of("\n\r\x1b ") == std::string::npos);
                twinsite::fuzz::survive(
                    http_command(*family("netio-json").http, each, OutletCommand::off));
            }
        }
        break;
    case 2:
        twinsite::fuzz::survive(http_outlet(*family("redfish-rackpdu").http, input.text()));
        break;
    case 3:
        twinsite::fuzz::survive(http_links("/Outlets/*", input.text()));
        break;
    case 4:
        read_snmp("sentry4", input);
        break;
    default:
        read_snmp("apc-rpdu2", input);
    }
    return 0;
}
