// Runs the stories in testdata/. A block has a command, and its input as YAML.

#include <gtest/gtest.h>

#include "schema/base/golden/golden.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "tools/operations/observe/cells.hpp"
#include "tools/operations/observe/timeline_text.hpp"
#include "tools/operations/observe/top.hpp"
#include "tools/operations/observe/trace_text.hpp"

namespace shoal::observe {
namespace {

template <class T>
T decoded(const json::Value& tree) {
  T value;
  const Status status =
      schema::decode_json_tree(tree, T::descriptor(), &value, {schema::Strictness::strict, false});
  EXPECT_TRUE(status.ok()) << status.message();
  return value;
}

class ObserveStory {
 public:
  std::string run(const golden::Block& block) {
    const auto words = split_at(block.command(), ' ');
    if (words[0] == "top") return top(words);
    const auto input = yaml::parse(block.body()).value();
    if (words[0] == "timeline") return timeline_text(decoded<live::TimelineStatus>(input), "shop");
    if (words[0] == "trace") return text_.lines(decoded<live::ActorTraceStatus>(input));
    if (words[0] == "trace-json") return json_.lines(decoded<live::ActorTraceStatus>(input));
    before_ = std::exchange(after_, {});
    for (const auto& actor : input.elements()) after_.push_back(decoded<live::ActorStatus>(actor));
    return std::to_string(after_.size()) + " actors\n";
  }

 private:
  // top SORT PATH [by-kind] [json] [first] [narrow]
  std::string top(const std::vector<std::string_view>& words) const {
    const auto has = [&](std::string_view word) { return std::ranges::count(words, word) > 0; };
    const TopOptions options{std::string(words.at(2)), std::string(words.at(1)), has("by-kind"),
                             has("first") ? 1u : 0u};
    if (const Status checked = check_top_options(options); !checked.ok())
      return checked.message() + "\n";
    const Top result = compute_top(before_, after_, 2, options);
    return has("json") ? top_json(result, options.by_kind)
                       : top_text(result, options.by_kind, has("narrow") ? 80 : 0);
  }

  std::vector<live::ActorStatus> before_, after_;
  TracePrinter text_{false, false}, json_{false, true};
};

TEST(Observe, stories) {
  EXPECT_EQ(golden::check_stories<ObserveStory>("testdata"), "");
}

TEST(Observe, a_deep_timeline_continues_further_down) {
  live::TimelineStatus timeline;
  for (int64_t revision = 1; revision <= 4000; ++revision) {
    auto& step = timeline.steps.emplace_back();
    step.revision = revision;
    step.parent = revision - 1;
    step.time = api::MicroTime::from_unix_us(0);
    step.verb = "Update";
  }
  const std::string text = timeline_text(timeline, "");
  for (const auto line : split_at(text, '\n')) ASSERT_LT(line.size(), 100u) << line;
  EXPECT_EQ(split_at(text, '\n').size(), 2 + 4000 + 3999 / timeline_depth_max);
  EXPECT_LT(text.find("-> [333]"), text.find("[333] continues:"));
}

TEST(Observe, a_number_may_round_up_to_the_next_digit) {
  EXPECT_EQ(short_duration(9.96), "10.0s");
  EXPECT_EQ(short_duration(0.0009996), "1.0ms");
}

TEST(Observe, an_actor_is_named_by_its_path_or_as_in_kubectl) {
  EXPECT_EQ(path_of_argument("n1:cluster:watch"), "n1/cluster/watch");
  EXPECT_EQ(path_of_argument("n1/cluster/"), "n1/cluster");
}

}  // namespace
}  // namespace shoal::observe
