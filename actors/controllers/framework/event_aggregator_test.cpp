#include "actors/controllers/framework/event_aggregator.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/framework/admit.hpp"
#include "actors/controllers/testing/model.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::controllers {
namespace {

struct Place {
  ManualClock clock;
  testing::Model model{clock};
  EventAggregator book{"test-controller", "n1"};
  About about{"v1", "Pod", "default", "web", "u1"};

  void record(const std::string& reason) {
    book.note(about, {false, reason, reason + " it"}, clock.wall(), clock.mono());
  }
  // In the order of a list.
  std::vector<objects::Typed<core::Event>> written() {
    auto admitted = admit(model.context(), model.view(), book.take(model.view(), 100));
    for (auto& proposal : admitted.proposals)
      EXPECT_TRUE(model.commit(std::move(proposal.transaction)).committed()) << proposal.why;
    EXPECT_EQ(admitted.settled.refused, 0u);
    return model.view().list<core::Event>("default");
  }
};

TEST(EventAggregator, simultaneous_events_are_listed_in_the_order_of_their_reports) {
  Place place;
  const std::vector<std::string> reasons{"Scheduled", "Pulled", "Created", "Started", "Killing"};
  for (const auto& reason : reasons) place.record(reason);
  std::vector<std::string> listed;
  api::MicroTime last;
  for (const auto& event : place.written()) {
    listed.push_back(event->reason);
    EXPECT_LT(last, event->eventTime);
    last = event->eventTime;
  }
  EXPECT_EQ(listed, reasons);
}

TEST(EventAggregator, repeated_reports_become_one_event_with_a_series) {
  Place place;
  place.record("BackOff");
  EXPECT_FALSE(place.written().at(0)->series);
  place.clock.advance(10s);
  place.record("BackOff");
  place.record("BackOff");
  const auto events = place.written();
  ASSERT_EQ(events.size(), 1u);
  ASSERT_TRUE(events[0]->series);
  EXPECT_EQ(events[0]->series->count, 3);
  EXPECT_EQ(events[0]->series->lastObservedTime.unix_us() - events[0]->eventTime.unix_us(),
            10'000'000);
}

TEST(EventAggregator, the_longest_name_of_an_object_leaves_room_for_the_time) {
  Place place;
  place.about.name = std::string(253, 'a');
  place.record("Created");
  EXPECT_EQ(place.written().at(0)->metadata.name.size(), 253u);
}

TEST(EventAggregator, a_long_message_is_cut_at_a_character) {
  Place place;
  place.book.note(place.about, {false, "Failed", std::string(1023, 'a') + "äb"}, place.clock.wall(),
                  place.clock.mono());
  EXPECT_EQ(place.written().at(0)->message, std::string(1023, 'a'));
}

}  // namespace
}  // namespace shoal::controllers
