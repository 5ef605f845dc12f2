#include "storage/store/object_body.hpp"

#include <gtest/gtest.h>

#include "schema/base/random.hpp"
#include "storage/store/shared_bases.hpp"

namespace shoal::store {
namespace {

std::string random_text(Random& random, size_t size) {
  std::string text(size, '\0');
  for (char& c : text) c = static_cast<char>(random.next());
  return text;
}

DeltaObject held(std::string_view body, const Object* similar = nullptr,
                 log::Encoding encoding = log::Encoding::packed) {
  DeltaObject object;
  set_body(object, encoding, body, similar);
  EXPECT_EQ(body_of(object).view(), body);
  EXPECT_EQ(body_size(object), body.size());
  EXPECT_EQ(encoding_of(object), encoding);
  return object;
}

TEST(HeldBody, takes_little_memory_beside_a_similar_one) {
  Random random(1);
  std::string text = random_text(random, 3000);
  const auto first = held(text);
  EXPECT_EQ(first.raw_body.size(), 3000u);
  text.replace(100, 5, "other");
  text.insert(2000, "longer");
  const auto second = held(text, &first);
  EXPECT_LT(second.raw_body.size(), 100u);
  // The third one uses the same base as the second.
  text.erase(500, 20);
  const auto third = held(text, &second);
  EXPECT_LT(third.raw_body.size(), 100u);
  EXPECT_EQ(third.base.data(), first.raw_body.data());
}

TEST(HeldBody, is_whole_beside_a_different_one) {
  Random random(1);
  const auto first = held(random_text(random, 3000));
  const auto second = held(random_text(random, 3000), &first);
  EXPECT_TRUE(second.base.empty());
  EXPECT_EQ(second.raw_body.size(), 3000u);
}

TEST(HeldBody, only_medium_packed_bodies_are_compared) {
  Random random(1);
  for (const size_t size : {0, 1, 511, 64 * 1024 + 1}) {
    const std::string text = random_text(random, size);
    const auto first = held(text);
    EXPECT_TRUE(held(text, &first).base.empty()) << size;
  }
  const std::string text = random_text(random, 64 * 1024);
  const auto sealed = held(text, nullptr, log::Encoding::encrypted), first = held(text);
  EXPECT_TRUE(held(text, &sealed).base.empty());
  EXPECT_TRUE(held(text, &first, log::Encoding::encrypted).base.empty());
  EXPECT_LT(held(text, &first).raw_body.size(), 100u);
}

// Each body is a changed copy of the previous one. Also checks that the base is replaced when it is
// no longer similar.
TEST(HeldBody, is_restored_after_any_sequence_of_changes) {
  Random random(7);
  std::string text = random_text(random, 2000);
  auto last = std::make_unique<DeltaObject>(held(text));
  size_t whole = 0;
  for (int i = 0; i < 2000; ++i) {
    const size_t at = random.below(text.size()), size = random.below(60);
    text.replace(at, size, random_text(random, random.below(60) + (text.size() < 1000 ? 60 : 0)));
    auto next = std::make_unique<DeltaObject>(held(text, last.get()));
    whole += next->base.empty() ? 1 : 0;
    last = std::move(next);
  }
  EXPECT_GT(whole, 10u);
  EXPECT_LT(whole, 200u);
}

// With few different bytes, there are many short and overlapping matches.
TEST(Delta, restores_texts_with_repetitions) {
  Random random(3);
  for (int i = 0; i < 5000; ++i) {
    auto base = random_text(random, 8 + random.below(300));
    auto text = random_text(random, random.below(300));
    for (auto* each : {&base, &text})
      for (char& c : *each) c = c % (2 + i % 16) == 0;
    const auto steps = make_delta(base, text, 1000);
    std::string restored(text.size(), 'x');
    apply_delta(base, steps, restored);
    ASSERT_EQ(restored, text);
    ASSERT_EQ(make_delta(base, text, steps.size() - 1), "");
  }
}

TEST(SharedBases, hold_a_status_that_many_pods_get_only_once) {
  Random random(1);
  const auto spec = random_text(random, 2000), status = random_text(random, 1200);
  SharedBases bases;
  size_t bytes = 0;
  for (int i = 0; i < 100; ++i) {
    const auto uid = random_text(random, 36);
    DeltaObject pending, running;
    pending.key = running.key = "/pods/default/web-" + std::to_string(i);
    bases.hold(pending, log::Encoding::packed, uid + spec, nullptr);
    bases.hold(running, log::Encoding::packed, uid + spec + status, &pending);
    EXPECT_EQ(body_of(running).view(), uid + spec + status);
    bytes += running.raw_body.size();
  }
  EXPECT_LT(bytes, 10'000u);
}

}  // namespace
}  // namespace shoal::store
