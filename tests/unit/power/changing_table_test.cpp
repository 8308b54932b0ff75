// Devices make their tables anew while they are read: a linked unit goes, a card restarts.
#include "lab/pdu/recording.hpp"

#include <twinsite/power/device.hpp>

#include <gtest/gtest.h>

namespace twinsite::power {
namespace {

const Deadline never(TimePoint::max());

/// Says what its tree says now.
class Changing final : public SnmpClient {
public:
    explicit Changing(const pdu::Tree& tree)
        : tree_(tree) {}
    Result<std::vector<VarBind>> get(std::span<const Oid> oids, const Deadline& deadline) override {
        return pdu::RecordedClient(tree_).get(oids, deadline);
    }
    Result<std::vector<VarBind>> next(std::span<const Oid> oids,
                                      const Deadline& deadline) override {
        return pdu::RecordedClient(tree_).next(oids, deadline);
    }
    Status set(std::span<const VarBind> /*values*/, const Deadline& /*deadline*/) override {
        return {};
    }

private:
    const pdu::Tree& tree_;
};

class ChangingTable : public ::testing::Test {
protected:
    pdu::Tree tree;
    std::unique_ptr<PowerDevice> device =
        make_snmp_device(std::move(*load_model(TWINSITE_TEST_MODELS, "apc-rpdu2")->snmp),
                         std::make_unique<Changing>(tree));

    static Oid at(const std::string& place, std::uint32_t row) {
        return Oid::parse("1.3.6.1.4.1.318.1.1.26.9.2." + place).value().then(Oid({row}));
    }
    void row(std::uint32_t number, std::int64_t unit, std::int64_t outlet, bool on) {
        tree[at("3.1.2", number)].value = unit;
        tree[at("3.1.4", number)].value = outlet;
        tree[at("3.1.5", number)].value = std::int64_t{on ? 2 : 1};
        tree[at("4.1.5", number)].value = std::int64_t{on ? 1 : 2};
    }
    OutletReading read(const std::string& outlet) {
        const auto readings = device->read({&outlet, 1}, never);
        EXPECT_TRUE(readings) << readings.error().message;
        return readings ? readings->front() : OutletReading{};
    }
};

TEST_F(ChangingTable, an_outlet_is_not_off_because_another_one_has_its_row_now) {
    row(1, 1, 1, true);
    row(2, 2, 1, true);
    row(3, 2, 2, false);
    EXPECT_EQ(read("2.1").state, OutletState::on);
    row(1, 2, 1, true); // unit 1 has gone, and the others moved up
    row(2, 2, 2, false);
    EXPECT_EQ(read("2.1").state, OutletState::unknown);
    EXPECT_EQ(read("2.1").state, OutletState::on);
}

TEST_F(ChangingTable, what_spoke_against_off_is_missed_when_it_goes) {
    row(1, 1, 1, false);
    tree[at("4.1.5", 1)].value = std::int64_t{1};
    EXPECT_EQ(read("1").state, OutletState::on);
    tree.erase(at("4.1.5", 1));
    EXPECT_EQ(read("1").state, OutletState::unknown);
    EXPECT_EQ(read("1").detail, "the device no longer reports its control state");
}

} // namespace
} // namespace twinsite::power
