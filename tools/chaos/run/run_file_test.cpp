// Tests that run.json keeps every field, and that damaged text is refused with a clear message.

#include "tools/chaos/run/run_file.hpp"

#include <gtest/gtest.h>

#include "schema/base/files.hpp"
#include "schema/base/json/parse.hpp"
#include "tools/chaos/run/fields.hpp"

namespace shoal::chaos {
namespace {

// Gives each field a value of its own.
struct Filler {
  uint64_t next = 0;
  template <class T>
  void operator()(std::string_view, T& value) {
    if constexpr (HasFields<T>)
      for_each_field(value, *this);
    else if constexpr (std::is_enum_v<T> || std::same_as<T, bool>)
      value = static_cast<T>(1);
    else if constexpr (std::same_as<T, std::string>)
      value = "\"ü\\\n" + std::to_string(++next);
    else if constexpr (std::same_as<T, json::Value>)
      value = json::Members{{"steps", json::Array{"]}\"", 1}}};
    else if constexpr (std::same_as<T, WallTime>)
      value = wall_from_unix_ns(1'798'308'000'000'000'001);
    else if constexpr (requires { value.has_value(); })
      (*this)("", value.emplace());
    else if constexpr (requires { typename T::mapped_type; })
      (*this)("", value["key"]);
    else if constexpr (requires { value.size(); })
      for (int i = 0; i < 2; ++i) {
        std::decay_t<decltype(value[0])> element;
        (*this)("", element);
        value.push_back(element);
      }
    else if constexpr (std::same_as<T, Revision>)
      value = {++next << 20};
    else
      value = T(++next);
  }
};

std::string text_of(const chaos::Run& run) {
  std::string text;
  write_run(run, [&](std::string_view piece) { text += piece; });
  return text;
}

std::string full_text() {
  chaos::Run run;
  Filler()("", run);
  run.seed = INT64_MAX;
  run.samples[0].nodes[0].responds = false;
  return text_of(run);
}

std::string error_after(std::string_view from, std::string_view to) {
  std::string text = full_text();
  text.replace(text.find(from), from.size(), to);
  return read_run(text).status().message();
}

TEST(RunFile, is_json_and_keeps_every_field_in_pieces_of_any_size) {
  const std::string text = full_text();
  EXPECT_EQ(json::syntax_error(text), "");
  for (const size_t size : {size_t{1}, size_t{7}, text.size()}) {
    std::string_view rest = text;
    const auto run = read_run(TextSource([&] {
      const auto piece = rest.substr(0, size);
      rest.remove_prefix(piece.size());
      return piece;
    }));
    ASSERT_TRUE(run.ok()) << run.status().message();
    EXPECT_FALSE(run->samples[0].nodes[0].responds);
    EXPECT_EQ(run->calls[1].answer.items.size(), 2u);
    EXPECT_EQ(text_of(*run), text);
  }
}

// Version 0.1.0 wrote this file, with a value in every field. Never rewrite it.
TEST(RunFile, the_format_is_that_of_the_first_release) {
  const std::string released = read_file("testdata/run_of_0.1.0.json");
  const auto run = read_run(released);
  ASSERT_TRUE(run.ok()) << run.status().message();
  EXPECT_TRUE(run->version.ends_with("\n3"));
  EXPECT_EQ(run->faults[0].seen_active, Moment(27ns));
  EXPECT_EQ(text_of(*run), released);
}

TEST(RunFile, a_call_does_not_repeat_the_namespace) {
  chaos::Run run;
  run.calls.push_back({.id = 1, .request = {.namespace_ = "shop"}});
  EXPECT_EQ(text_of(run).find("shop"), std::string::npos);
}

TEST(RunFile, every_truncation_is_refused) {
  const std::string text = full_text();
  for (size_t size = 0; size + 1 < text.size(); size += 1 + size / 100)
    EXPECT_FALSE(read_run(text.substr(0, size)).ok()) << size;
}

TEST(RunFile, errors_say_where_and_what) {
  EXPECT_EQ(read_run("<html>").status().message(), json::syntax_error("<html>"));
  EXPECT_EQ(read_run(R"({"kind":"Pod"})").status().message(),
            "this is not the record of a chaos run");
  EXPECT_EQ(error_after("\"version\":1", "\"version\":2"),
            "the format has version 2, but this program reads version 1");
  EXPECT_EQ(error_after("\"cluster\"", "\"x\":1,\"cluster\""), "the field \"x\" is unknown");
  EXPECT_EQ(error_after("\"seed\":", "\"seed\":-"), "the field \"seed\" has an invalid value");
  EXPECT_EQ(error_after("\"elapsed\":", "\"elapsed\":90000000000000000"),
            "the field \"elapsed\" has an invalid value");
  EXPECT_EQ(error_after("\"completed\"", "\"done\""), "the field \"end\" has an invalid value");
  EXPECT_EQ(error_after("\"calls\":[", "\"calls\":[{\"id\":1000},{\"x\":1},"),
            "calls[1]: the field \"x\" is unknown");
  EXPECT_EQ(error_after("\"seed\":9223372036854775807,", ""), "the field \"seed\" is missing");
  EXPECT_TRUE(error_after("\"calls\":[", "\"calls\":[,").starts_with("calls[0]: "));
  EXPECT_FALSE(read_run(full_text() + "{}").ok());
}

TEST(RunFile, calls_need_their_own_ids) {
  chaos::Run run;
  run.calls.push_back({.id = 7});
  run.calls.push_back({.id = 7});
  EXPECT_EQ(read_run(text_of(run)).status().message(), "two calls have the ID 7");
}

TEST(PackedList, keeps_records_in_many_blocks) {
  PackedList<Call> calls;
  for (uint64_t id = 0; id < 3000; ++id)
    calls.push_back({.id = id, .node = std::string(id, 'n'), .asked = -1s});
  for (uint64_t id = 0; id < calls.size(); ++id) {
    ASSERT_EQ(calls[id].node.size(), id);
    ASSERT_EQ(calls[id].asked, -1s);
  }
}

}  // namespace
}  // namespace shoal::chaos
