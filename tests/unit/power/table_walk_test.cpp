// Tables are read completely, and with few questions, whatever their rows are numbered like.
#include "lab/pdu/recording.hpp"

#include <twinsite/power/snmp.hpp>

#include <gtest/gtest.h>

namespace twinsite::power {
namespace {

const Deadline never(TimePoint::max());

/// Counts the questions.
class Counting final : public SnmpClient {
public:
    explicit Counting(pdu::Tree tree)
        : client_(std::move(tree)) {}
    Result<std::vector<VarBind>> get(std::span<const Oid> oids, const Deadline& deadline) override {
        return client_.get(oids, deadline);
    }
    Result<std::vector<VarBind>> next(std::span<const Oid> oids,
                                      const Deadline& deadline) override {
        ++questions;
        return client_.next(oids, deadline);
    }
    Status set(std::span<const VarBind> values, const Deadline& deadline) override {
        return client_.set(values, deadline);
    }
    int questions = 0;

private:
    pdu::RecordedClient client_;
};

struct Table {
    const char* name;
    std::vector<Oid> rows;
    int most_questions;
};

TEST(ReadColumns, finds_every_row_with_few_questions) {
    std::vector<Oid> four_units;
    std::vector<Oid> counted;
    for (std::uint32_t unit = 1; unit <= 4; ++unit) {
        for (std::uint32_t outlet = 1; outlet <= 24; ++outlet) {
            four_units.push_back(Oid({unit, outlet}));
            counted.push_back(Oid({static_cast<std::uint32_t>(counted.size()) + 1}));
        }
    }
    for (const Table& table : {
             Table{"none", {}, 1},
             Table{"one", {Oid({0})}, 2},
             Table{"with gaps", {Oid({1}), Oid({2}), Oid({9}), Oid({10}), Oid({4'000'000'000})}, 6},
             Table{
                 "of several lengths", {Oid({1}), Oid({1, 5}), Oid({1, 6}), Oid({2}), Oid({3})}, 8},
             Table{"of four units", four_units, 24},
             Table{"of 96 outlets", counted, 20},
         }) {
        const Oid left({1, 3, 7});
        const Oid right({1, 3, 8});
        pdu::Tree tree{{Oid({1, 3, 9}), {std::int64_t{0}}}};
        for (const Oid& row : table.rows) {
            tree[left.then(row)].value = std::int64_t{1};
            tree[right.then(row)].value = std::string("name");
        }
        Counting client(tree);
        const auto read = read_columns(client, std::vector{left, right}, never);
        ASSERT_TRUE(read) << table.name << ": " << read.error().message;
        std::vector<Oid> oids;
        for (const VarBind& binding : *read) {
            oids.push_back(binding.oid);
        }
        std::vector<Oid> wanted;
        for (const Oid& column : {left, right}) {
            for (const Oid& row : table.rows) {
                wanted.push_back(column.then(row));
            }
        }
        EXPECT_EQ(oids, wanted) << table.name;
        EXPECT_LE(client.questions, table.most_questions) << table.name;
    }
}

/// A device that goes on for ever, or in circles.
class Endless final : public SnmpClient {
public:
    explicit Endless(bool circle)
        : circle_(circle) {}
    Result<std::vector<VarBind>> get(std::span<const Oid>, const Deadline&) override {
        return std::vector<VarBind>{};
    }
    Result<std::vector<VarBind>> next(std::span<const Oid> oids, const Deadline&) override {
        std::vector<VarBind> answers;
        for (const Oid& oid : oids) {
            answers.push_back({circle_ ? Oid({1, 3, 1}) : oid.then(Oid({1})), std::int64_t{1}});
        }
        return answers;
    }
    Status set(std::span<const VarBind>, const Deadline&) override { return {}; }

private:
    bool circle_;
};

TEST(ReadColumns, gives_up_a_table_without_end) {
    for (const bool circle : {true, false}) {
        Endless client(circle);
        const auto read = read_columns(client, std::vector{Oid({1, 3})}, never);
        ASSERT_FALSE(read);
        EXPECT_EQ(read.error().message, "the table at 1.3 is too long");
    }
}

} // namespace
} // namespace twinsite::power
