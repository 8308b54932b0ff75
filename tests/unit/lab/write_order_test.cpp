#include "lab/scenario/write_order.hpp"

#include <gmock/gmock.h>

namespace twinsite::lab {

TEST(WriteOrder, the_newest_instance_may_write) {
    EXPECT_THAT(superseded_writers({7, 9, 0}, {7, 10, 0}), ::testing::IsEmpty());
    EXPECT_THAT(superseded_writers({7, 9, 0}, {7, 9, 10}), ::testing::IsEmpty());
}

TEST(WriteOrder, one_write_after_the_first_of_a_newer_instance_is_found) {
    EXPECT_THAT(superseded_writers({7, 8, 0}, {8, 8, 0}), ::testing::ElementsAre(0));
    EXPECT_THAT(superseded_writers({7, 0, 9}, {7, 8, 10}), ::testing::ElementsAre(1));
}

} // namespace twinsite::lab
