#include "node/operations/chaos/actors/actor_faults.hpp"

#include <gtest/gtest.h>

#include "storage/replica/raft_actor.hpp"

namespace shoal::chaos {
namespace {

std::string refusal_of_message(std::string message, std::string handling = "") {
  live::FaultSpec spec;
  spec.message = std::move(message);
  spec.moment.emplace().handling = std::move(handling);
  return std::string(check_message_types(spec, declared_messages()).message());
}

TEST(MessageTypes, a_misspelled_type_is_refused_with_a_suggestion) {
  for (const char* wrong : {"Propse", "propose", "Proposal"}) {
    EXPECT_TRUE(refusal_of_message(wrong).ends_with("did you mean Propose?")) << wrong;
    EXPECT_TRUE(refusal_of_message("", wrong).ends_with("did you mean Propose?")) << wrong;
  }
  EXPECT_TRUE(refusal_of_message("Xyzzy").ends_with("an actor receives"));
}

TEST(MessageTypes, the_list_has_the_names_that_letters_carry) {
  const auto check = []<class... Arms>(const std::variant<Arms...>*) {
    for (const std::string_view name : {detail::name_of_arm<Arms>...})
      EXPECT_EQ(refusal_of_message(std::string(name)), "");
  };
  check(static_cast<replica::RaftActor::Mail*>(nullptr));
}

}  // namespace
}  // namespace shoal::chaos
