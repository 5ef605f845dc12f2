#include <gtest/gtest.h>

#include "actors/api/rest/list_writer.hpp"
#include "actors/api/rest/print.hpp"
#include "actors/api/rest/read.hpp"
#include "actors/api/rest/testing.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/kinds/common/meta.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

constexpr const char* config_maps = "/api/v1/namespaces/default/configmaps";
constexpr ResponseFormat as_json{Media::json, As::object};
constexpr ResponseFormat as_protobuf{Media::protobuf, As::object};

std::string numbered(int i) {
  return "m" + std::to_string(100 + i);
}

class Listed : public testing::Log {
 public:
  explicit Listed(size_t cache_bytes = EncodingCache::bytes_max_default) : encodings(cache_bytes) {}

  void add_config_maps(int count) {
    for (int i = 0; i < count; ++i)
      write(testing::call("POST", config_maps,
                          R"({"metadata":{"name":")" + numbered(i) + R"(","labels":{"even":")" +
                              (i % 2 == 0 ? "yes" : "no") + R"("}},"data":{"k":"v"}})"));
  }

  std::string list(std::string_view path, const ResponseFormat& format, Query query = {}) {
    Call call = testing::call("GET", path, "", std::move(query));
    call.response_format = format;
    const auto answer =
        answer_list(call, {view(), store().window(), *cache(), encodings}, WallTime());
    if (!answer.ok()) return answer.status().message();
    std::string text = answer->body;
    for (const Bytes& piece : answer->rest) text += piece.view();
    return text;
  }

  EncodingCache encodings;
};

// The same list, encoded as a whole.
std::string encoded_at_once(const Listed& log, const ResponseFormat& format, bool only_even) {
  const schema::Kind& kind = *find_kind("", "v1", "configmaps");
  std::vector<objects::BoxPtr> items;
  log.view().each(kind, "default", [&](const objects::BoxPtr& box) {
    const auto& labels = objects::metadata_of(kind, *box).labels;
    if (!only_even || *labels.get("even") == "yes") items.push_back(box);
    return true;
  });
  const ListMetadata tail{std::to_string(log.view().revision().value), {}, 0};
  return print_list(kind, items, tail, {format});
}

TEST(List, of_cached_objects_equals_one_that_is_encoded_at_once) {
  Listed log;
  for (const int count : {0, 1, 20}) {
    log.add_config_maps(count);
    for (const auto& format : {as_json, as_protobuf}) {
      for (int run = 0; run < 2; ++run) {
        EXPECT_EQ(log.list(config_maps, format), encoded_at_once(log, format, false));
        EXPECT_EQ(log.list(config_maps, format, {{"labelSelector", "even=yes"}}),
                  encoded_at_once(log, format, true));
      }
    }
  }
  EXPECT_EQ(log.encodings.counters().missed, 2 * 20u);
}

TEST(List, is_written_in_short_steps_in_each_format) {
  Listed log;
  const std::string data(40'000, 'x');
  for (int i = 0; i < 60; ++i)
    log.write(testing::call("POST", config_maps,
                            R"({"metadata":{"name":")" + numbered(i) + R"(","labels":{"even":")" +
                                (i % 2 ? "no" : "yes") + R"("}},"data":{"k":")" + data + "\"}}"));
  for (const ResponseFormat& format : {as_json, as_protobuf, ResponseFormat{Media::json, As::table},
                                       ResponseFormat{Media::json, As::partial_metadata},
                                       ResponseFormat{Media::protobuf, As::partial_metadata}}) {
    for (const bool only_even : {false, true}) {
      Call call =
          testing::call("GET", config_maps, "", {{"labelSelector", only_even ? "even=yes" : ""}});
      call.response_format = format;
      ListWriter writer(call, {log.view(), log.store().window(), *log.cache(), log.encodings}, {});
      std::string text;
      int steps = 0;
      for (; !writer.done(); ++steps) {
        ASSERT_TRUE(writer.step().ok());
        EXPECT_LT(writer.output_bytes(), format.media == Media::json ? 200'000u : 1'300'000u);
        const Answer piece = writer.take();
        text += piece.body;
        for (const Bytes& item : piece.rest) text += item.view();
      }
      EXPECT_GE(steps, 15);
      EXPECT_TRUE(text == encoded_at_once(log, format, only_even));
    }
  }
}

TEST(List, is_a_valid_table_for_a_kind_whose_empty_table_has_null_rows) {
  Listed log;
  constexpr const char* roles = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles";
  log.write(testing::call("POST", roles, R"({"metadata":{"name":"r"}})"));
  const std::string text = log.list(roles, {Media::json, As::table});
  const auto table = json::parse(text);
  ASSERT_TRUE(table.ok()) << text;
  EXPECT_EQ(table->find("rows")->elements().size(), 1u);
}

TEST(List, starts_from_its_beginning_if_the_continue_token_names_no_key) {
  Listed log;
  log.add_config_maps(2);
  const std::string token = encode_base64url(R"({"v":"meta.k8s.io/v1","rv":-1,"start":"/"})");
  EXPECT_EQ(log.list(config_maps, as_json, {{"continue", token}}), log.list(config_maps, as_json));
}

TEST(List, of_an_earlier_state_is_the_same_as_it_was_then) {
  Listed log;
  log.add_config_maps(6);
  const std::string maps(config_maps), version = std::to_string(log.view().revision().value);
  const auto whole = log.list(maps, as_json), page = log.list(maps, as_json, {{"limit", "3"}});
  for (const char* name : {"/m100", "/m102", "/m105"})
    log.write(testing::call("DELETE", maps + name));
  log.write(testing::call("PATCH", maps + "/m103", R"({"data":{"k":"new"}})"));
  log.write(testing::call("POST", maps, R"({"metadata":{"name":"m101a"}})"));
  Query exact{{"resourceVersion", version}, {"resourceVersionMatch", "Exact"}};
  EXPECT_EQ(log.list(maps, as_json, exact), whole);
  exact.emplace_back("limit", "3");
  EXPECT_EQ(log.list(maps, as_json, exact), page);
}

TEST(List, of_one_name_shows_that_object_now_and_in_an_earlier_state) {
  Listed log;
  log.add_config_maps(3);
  Query query{{"fieldSelector", "metadata.name=m101"}};
  const std::string version = std::to_string(log.view().revision().value);
  const std::string listed = log.list(config_maps, as_json, query);
  EXPECT_NE(listed.find("m101"), listed.npos);
  EXPECT_EQ(log.list("/api/v1/configmaps", as_json, query), listed);
  for (const char* name : {"/m100", "/m101"})
    log.write(testing::call("DELETE", std::string(config_maps) + name));
  EXPECT_EQ(log.list(config_maps, as_json, query).find("m10"), listed.npos);
  query.insert(query.end(), {{"resourceVersion", version}, {"resourceVersionMatch", "Exact"}});
  EXPECT_EQ(log.list(config_maps, as_json, query), listed);
}

TEST(List, shows_the_present_version_of_each_object) {
  Listed log;
  log.add_config_maps(2);
  EXPECT_NE(log.list(config_maps, as_json).find(R"("k":"v")"), std::string::npos);
  log.write(testing::call("PATCH", std::string(config_maps) + "/m100", R"({"data":{"k":"new"}})"));
  log.write(testing::call("PATCH", std::string(config_maps) + "/m101", R"({"data":{"k":"new"}})"));
  EXPECT_EQ(log.list(config_maps, as_json).find(R"("k":"v")"), std::string::npos);
  EXPECT_EQ(log.list(config_maps, as_json), encoded_at_once(log, as_json, false));
}

TEST(List, of_cached_objects_depends_on_the_version_and_format_of_the_request) {
  Listed log;
  const std::string v1 = "/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers";
  const std::string v2 = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers";
  log.write(testing::call("POST", v1,
                          R"({"metadata":{"name":"a"},"spec":{"maxReplicas":3,
      "targetCPUUtilizationPercentage":70,
      "scaleTargetRef":{"apiVersion":"apps/v1","kind":"Deployment","name":"a"}}})"));
  const auto item = [&](const std::string& path, const ResponseFormat& format) {
    const auto list = json::parse(log.list(path, format));
    const json::Value* items =
        list.ok() ? list->find(format.as == As::table ? "rows" : "items") : nullptr;
    return items && items->elements().size() == 1 ? items->elements()[0] : json::Value();
  };
  const ResponseFormat table{Media::json, As::table};
  const ResponseFormat metadata{Media::json, As::partial_metadata};
  for (int run = 0; run < 2; ++run) {
    const auto first = item(v1, as_json), second = item(v2, as_json);
    EXPECT_TRUE(first.find("spec")->find("targetCPUUtilizationPercentage"));
    EXPECT_TRUE(second.find("spec")->find("metrics"));
    EXPECT_TRUE(first.find("metadata")->find("managedFields"));
    EXPECT_TRUE(item(v1, table).find("cells"));
    EXPECT_EQ(item(v1, metadata).find("kind")->text(), "PartialObjectMetadata");
    EXPECT_FALSE(item(v1, metadata).find("spec"));
  }
}

TEST(List, larger_than_the_cache_finds_a_part_of_its_objects) {
  Listed log(64 * 1024);
  log.add_config_maps(400);
  const auto expected = encoded_at_once(log, as_json, false);
  for (int run = 0; run < 5; ++run) EXPECT_EQ(log.list(config_maps, as_json), expected);
  const auto counters = log.encodings.counters();
  EXPECT_LE(counters.bytes, 64 * 1024u);
  EXPECT_GT(counters.bytes, 32 * 1024u);
  EXPECT_GT(counters.found, 100u);
}

TEST(List, in_protobuf_looks_up_an_object_again_only_if_it_cannot_keep_its_text) {
  constexpr size_t cache_bytes = 8u << 20, objects = 40, object_bytes = 60'000;
  Listed log(cache_bytes);
  for (size_t i = 0; i < objects; ++i)
    log.write(testing::call("POST", config_maps,
                            R"({"metadata":{"name":")" + numbered(int(i)) + R"("},"data":{"k":")" +
                                std::string(object_bytes, 'v') + R"("}})"));
  const auto lookups_of_a_list = [&] {
    const auto before = log.encodings.counters();
    EXPECT_TRUE(log.list(config_maps, as_protobuf) == encoded_at_once(log, as_protobuf, false));
    const auto after = log.encodings.counters();
    return after.found + after.missed - before.found - before.missed;
  };
  EXPECT_EQ(lookups_of_a_list(), objects);
  ASSERT_TRUE(log.encodings.reserve(cache_bytes / 4));  // the list has released its part
  EXPECT_GT(lookups_of_a_list(), objects);
}

TEST(List, needs_no_cache) {
  Listed log(0);
  log.add_config_maps(3);
  EXPECT_EQ(log.list(config_maps, as_json), encoded_at_once(log, as_json, false));
  EXPECT_EQ(log.encodings.counters().bytes, 0u);
}

}  // namespace
}  // namespace shoal::api
