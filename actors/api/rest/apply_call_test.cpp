#include "actors/api/rest/apply_call.hpp"

#include <gtest/gtest.h>

#include "actors/api/rest/testing.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::api {
namespace {

using testing::call;
using testing::Log;

constexpr const char* map = "/api/v1/namespaces/default/configmaps/v";
constexpr const char* deployment = "/apis/apps/v1/namespaces/default/deployments/d";

Call apply(std::string_view path, std::string_view body, std::string_view manager,
           bool force = false) {
  Query query{{"fieldManager", std::string(manager)}};
  if (force) query.emplace_back("force", "true");
  Call made = call("PATCH", path, body, std::move(query));
  made.content_type = "application/apply-patch+yaml";
  return made;
}

Call as(Call call, std::string agent) {
  call.user_agent = std::move(agent);
  return call;
}

std::string map_with(std::string_view data) {
  return "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: v}\ndata: {" + std::string(data) + "}";
}

// The entries of the object in an answer: manager, operation, subresource and fields.
std::string managers(const Answer& answer) {
  const auto object = json::parse(answer.body);
  const json::Value* entries = object ? object->find("metadata")->find("managedFields") : nullptr;
  std::string text;
  if (!entries) return text;
  for (const json::Value& entry : entries->elements()) {
    for (const char* name : {"manager", "operation", "subresource"})
      if (const json::Value* value = entry.find(name)) text += value->text() + " ";
    text += json::print(*entry.find("fieldsV1")) + "\n";
  }
  return text;
}

TEST(Apply, creates_an_object_and_reports_conflicts) {
  Log log;
  const auto created = log.write(apply(map, map_with("a: '1'"), "x"));
  EXPECT_EQ(created.status, 201);
  EXPECT_EQ(managers(created), "x Apply {\"f:data\":{\"f:a\":{}}}\n");
  const auto refused = log.write(apply(map, map_with("a: '2'"), "y"));
  EXPECT_EQ(refused.status, 409);
  EXPECT_NE(refused.body.find(R"(Apply failed with 1 conflict: conflict with \"x\": .data.a)"),
            std::string::npos)
      << refused.body;
  const auto forced = log.write(apply(map, map_with("a: '2'"), "y", true));
  EXPECT_EQ(forced.status, 200);
  EXPECT_EQ(managers(forced), "y Apply {\"f:data\":{\"f:a\":{}}}\n");
}

TEST(Apply, does_not_change_the_object_if_repeated) {
  Log log;
  const auto first = log.write(apply(map, map_with("a: '1'"), "x"));
  EXPECT_EQ(log.write(apply(map, map_with("a: '1'"), "x")).body, first.body);
}

TEST(Apply, updates_take_fields_under_the_name_of_the_client) {
  Log log;
  log.write(apply(map, map_with("a: '1', b: '1'"), "x"));
  const auto patched =
      log.write(as(call("PATCH", map, R"({"data":{"a":"2"}})"), "kubectl/v1.37 (linux)"));
  EXPECT_EQ(managers(patched),
            "x Apply {\"f:data\":{\"f:b\":{}}}\nkubectl Update {\"f:data\":{\"f:a\":{}}}\n");
}

TEST(Apply, an_empty_list_of_managed_fields_resets_them) {
  Log log;
  log.write(apply(map, map_with("a: '1'"), "x"));
  for (const char* reset : {"[]", "[{}]"}) {
    const std::string body = R"({"metadata":{"name":"v","managedFields":)" + std::string(reset) +
                             R"(},"data":{"a":"1"}})";
    EXPECT_EQ(managers(log.write(call("PUT", map, body))), "");
    EXPECT_EQ(managers(log.write(apply(map, map_with("a: '1'"), "x"))),
              "x Apply {\"f:data\":{\"f:a\":{}}}\n"
              "before-first-apply Update {\"f:data\":{\".\":{},\"f:a\":{}}}\n");
  }
}

TEST(Apply, the_status_and_the_scale_have_entries_of_their_own) {
  Log log;
  log.write(apply(deployment,
                  R"({"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"d"},"spec":{
                     "replicas":1,"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{
                     "labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}})",
                  "x"));
  const std::string status_path = std::string(deployment) + "/status";
  Call status = apply(status_path,
                      R"({"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"d"},
                         "spec":{"replicas":5},"status":{"replicas":3}})",
                      "controller");
  const auto kind = status.kind;
  for (const auto& subresource : kind->subresources)
    if (subresource.name == "status") status.subresource = &subresource;
  const auto text = managers(log.write(std::move(status)));
  EXPECT_NE(text.find("controller Apply status {\"f:status\":{\"f:replicas\":{}}}\n"),
            std::string::npos)
      << text;
}

// Default tolerations were added to the pod when it was created. The configuration does not list
// them.
TEST(Apply, changes_the_image_of_a_pod_that_lists_tolerations) {
  Log log;
  log.write(call("POST", "/api/v1/namespaces/default/serviceaccounts",
                 R"({"metadata":{"name":"default"}})"));
  const auto pod = [](std::string_view image) {
    return R"({"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":{"tolerations":[
             {"key":"a","operator":"Exists"}],"containers":[{"name":"c","image":")" +
           std::string(image) + "\"}]}}";
  };
  const char* path = "/api/v1/namespaces/default/pods/p";
  EXPECT_EQ(log.write(apply(path, pod("one"), "x")).status, 201);
  const auto changed = log.write(apply(path, pod("two"), "x"));
  EXPECT_EQ(changed.status, 200) << changed.body;
  EXPECT_NE(changed.body.find("node.kubernetes.io/unreachable"), std::string::npos);
}

TEST(Apply, refuses_invalid_requests) {
  Log log;
  const auto body_of = [&](Call request) { return log.write(std::move(request)).body; };
  EXPECT_NE(body_of(apply(map, map_with(""), ""))
                .find(R"(PatchOptions.meta.k8s.io \"\" is invalid: fieldManager: Required value: )"
                      "is required for apply patch"),
            std::string::npos);
  EXPECT_NE(body_of(call("PATCH", map, "{}", {{"force", "true"}}))
                .find("force: Forbidden: may not be specified for non-apply patch"),
            std::string::npos);
  EXPECT_NE(body_of(apply(map, "{apiVersion: v1, kind: Secret}", "x"))
                .find("invalid object type: /v1, Kind=Secret"),
            std::string::npos);
  EXPECT_NE(body_of(apply(map, map_with("") + "\ndate: {}", "x"))
                .find("failed to create typed patch object (/v; /v1, Kind=ConfigMap): .date: field "
                      "not declared in schema"),
            std::string::npos);
}

}  // namespace
}  // namespace shoal::api
