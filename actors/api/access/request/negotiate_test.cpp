#include "actors/api/access/request/negotiate.hpp"

#include <gtest/gtest.h>

#include "actors/api/access/request/options.hpp"

namespace shoal::api {
namespace {

TEST(Negotiate, kubectl_get_asks_for_a_table_and_falls_back) {
  auto response_format = negotiate_accept(
      "application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;"
      "g=meta.k8s.io,application/json",
      false);
  ASSERT_TRUE(response_format.ok());
  EXPECT_EQ(response_format->as, As::table);
  response_format =
      negotiate_accept("application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json", false);
  EXPECT_EQ(response_format->as, As::table);
  EXPECT_EQ(response_format->version, "meta.k8s.io/v1beta1");
  response_format =
      negotiate_accept("application/json;as=Table;v=v2;g=meta.k8s.io,application/json", false);
  EXPECT_EQ(response_format->as, As::object);
}

TEST(Negotiate, reviews_have_no_table) {
  const std::string_view table = "application/json;as=Table;v=v1;g=meta.k8s.io";
  EXPECT_EQ(negotiate_accept(table, false, {.table = false}).status().code(), Code::not_acceptable);
}

TEST(Negotiate, protobuf_comes_first_when_asked_first) {
  auto response_format =
      negotiate_accept("application/vnd.kubernetes.protobuf,application/json", false);
  EXPECT_EQ(response_format->media, Media::protobuf);
}

TEST(Negotiate, a_table_has_no_protobuf_form) {
  const std::string_view protobuf =
      "application/vnd.kubernetes.protobuf;as=Table;v=v1;g=meta.k8s.io";
  EXPECT_EQ(negotiate_accept(protobuf, false).status().code(), Code::not_acceptable);
  const auto next = std::string(protobuf) + ",application/json;as=Table;v=v1;g=meta.k8s.io";
  EXPECT_EQ(negotiate_accept(next, false)->media, Media::json);
}

TEST(Negotiate, unsupported_types_are_answered_with_406) {
  EXPECT_EQ(negotiate_accept("text/html", false).status().code(), Code::not_acceptable);
  EXPECT_EQ(negotiate_accept("application/yaml", true).status().code(), Code::not_acceptable);
}

TEST(Negotiate, bodies_default_to_json) {
  EXPECT_EQ(*body_media(""), Media::json);
  EXPECT_EQ(*body_media("application/json; charset=utf-8"), Media::json);
  EXPECT_FALSE(body_media("text/plain").ok());
}

TEST(ListOptions, a_watch_list_needs_its_match) {
  Query query{{"sendInitialEvents", "true"}};
  EXPECT_EQ(list_options(query, true).status().code(), Code::invalid);
  query.emplace_back("resourceVersionMatch", "NotOlderThan");
  EXPECT_TRUE(list_options(query, true).ok());
}

TEST(ListOptions, the_timeout_has_an_upper_limit) {
  const Query query = {{"timeoutSeconds", "9999999999"}};
  EXPECT_EQ(list_options(query, true).value().timeout_s.value_or(0), INT32_MAX);
}

TEST(ListOptions, exact_needs_a_version) {
  EXPECT_FALSE(list_options({{"resourceVersionMatch", "Exact"}}, false).ok());
  EXPECT_TRUE(
      list_options({{"resourceVersionMatch", "Exact"}, {"resourceVersion", "7"}}, false).ok());
  EXPECT_EQ(list_options({{"resourceVersion", "abc"}}, false).status().code(), Code::bad_request);
}

TEST(WriteOptions, unknown_values_are_refused) {
  EXPECT_FALSE(write_options({{"dryRun", "Some"}}).ok());
  EXPECT_FALSE(write_options({{"fieldValidation", "Maybe"}}).ok());
  EXPECT_TRUE(write_options({{"dryRun", "All"}})->dry_run);
}

}  // namespace
}  // namespace shoal::api
