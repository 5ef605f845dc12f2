#include <gtest/gtest.h>

#include <set>

#include "schema/base/bytes.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/random.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal {
namespace {

TEST(Bytes, a_slice_keeps_its_parent_alive) {
  Bytes slice;
  {
    Bytes whole = Bytes::copy("hello world");
    EXPECT_EQ(reinterpret_cast<uintptr_t>(whole.data()) % 8, 0u);
    slice = whole.slice(6, 5);
  }
  EXPECT_EQ(slice.view(), "world");
}

TEST(Random, a_uuid_says_it_is_random) {
  Random random(7);
  std::string a = random.uuid(), b = random.uuid();
  EXPECT_NE(a, b);
  EXPECT_EQ(a.size(), 36u);
  EXPECT_EQ(a[14], '4');
  EXPECT_NE(std::string("89ab").find(a[19]), std::string::npos);
}

TEST(Random, the_same_seed_gives_the_same_numbers) {
  Random a(1), b(1);
  for (int i = 0; i < 100; ++i) EXPECT_EQ(a.below(10), b.below(10));
}

TEST(Random, a_seed_from_the_kernel_repeats_its_numbers_and_no_others) {
  const Seed seed = Seed::from_kernel();
  EXPECT_EQ(Random(seed).uuid(), Random(seed).uuid());
  EXPECT_NE(Random(seed).uuid(), Random(Seed::from_kernel()).uuid());
  EXPECT_NE(Random(seed).uuid(), Random(seed.variant(1)).uuid());
}

TEST(Random, a_seed_from_the_kernel_gives_no_number_twice) {
  Random random(Seed::from_kernel());
  std::set<uint64_t> numbers;
  for (int i = 0; i < 100; ++i) EXPECT_TRUE(numbers.insert(random.next()).second);
}

// The output of a generator must not reveal the sequence of a seed that it creates.
TEST(Random, passes_a_key_on_and_not_a_number) {
  const Seed seed = Seed::from_kernel();
  EXPECT_NE(Random(Random(seed).seed()).next(), Random(Random(seed).next()).next());
  EXPECT_NE(Random(Random(seed).seed()).next(), Random(Random(Seed::from_kernel()).seed()).next());
}

Result<int> half(int n) {
  if (n % 2) return {Code::bad_request, "odd"};
  return n / 2;
}
Result<int> quarter(int n) {
  SHOAL_ASSIGN(int h, half(n));
  return half(h);
}

TEST(Result, an_error_travels_up_unchanged) {
  EXPECT_EQ(*quarter(8), 2);
  EXPECT_EQ(quarter(3).status().to_string(), "BadRequest: odd");
  EXPECT_EQ(quarter(6).status().code(), Code::bad_request);
}

TEST(Status, codes_print_as_kubernetes_reasons) {
  EXPECT_EQ(code_mapping(Code::already_exists).http, 409);
  EXPECT_EQ(code_mapping(Code::expired).reason, "Expired");
}

TEST(Clock, goes_forward) {
  auto a = system_clock().mono();
  EXPECT_LE(a, system_clock().mono());
}

}  // namespace
}  // namespace shoal
