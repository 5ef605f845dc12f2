#include "tools/operations/support/redactor.hpp"

#include <gtest/gtest.h>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::support {
namespace {

std::string redact_object(std::string_view text) {
  json::Value object = *json::parse(text);
  Redactor().object(object);
  return json::print(object);
}

TEST(Redactor, removes_the_fields_in_which_users_put_credentials) {
  const std::string pod = redact_object(R"({
    "metadata": {"name": "kept-name", "managedFields": [{"manager": "hush"}],
                 "annotations": {"kubectl.kubernetes.io/last-applied-configuration": "hush",
                                 "deployment.kubernetes.io/revision": "kept-revision"}},
    "spec": {"tolerations": [{"value": "kept-toleration"}],
             "volumes": [{"csi": {"volumeAttributes": {"a": "hush"}}}],
             "containers": [{"image": "kept-image", "command": ["hush"], "args": ["-p", "hush"],
                             "env": [{"name": "kept-variable", "value": "hush"}],
                             "livenessProbe": {"httpGet": {"path": "/kept-path?key=hush",
                                                           "httpHeaders": [{"value": "hush"}]}}}]},
    "status": {"containerStatuses": [{"state": {"terminated": {"message": "hush"}}}]}})");
  EXPECT_EQ(pod.find("hush"), std::string::npos) << pod;
  for (const char* kept : {"name", "revision", "toleration", "image", "variable", "path"})
    EXPECT_NE(pod.find(std::string("kept-") + kept), std::string::npos) << kept;
  EXPECT_EQ(redact_object(R"({"reason":"Unhealthy","message":"hush"})"),
            R"({"reason":"Unhealthy","message":"<redacted>"})");
}

TEST(Redactor, keeps_the_message_of_a_waiting_container_only_for_harmless_reasons) {
  const auto state = [](const std::string& reason, const std::string& message) {
    return R"({"waiting":{"reason":")" + reason + R"(","message":")" + message + R"("}})";
  };
  for (const char* reason : {"PostStartHookError", "RunContainerError", "AFutureReason"})
    EXPECT_EQ(redact_object(state(reason, "mysql -phush")), state(reason, "<redacted>"));
  for (const char* reason : {"ImagePullBackOff", "CrashLoopBackOff", "ContainerCreating"})
    EXPECT_EQ(redact_object(state(reason, "kept")), state(reason, "kept"));
}

TEST(Redactor, cuts_errors_where_they_begin_to_quote_a_container) {
  for (const std::string error :
       {R"(Exec lifecycle hook ([mysql -phush]) for Container \"a\" failed - error: a\nhush)",
        R"(HTTP lifecycle hook (/hush) for Container \"a\" failed)",
        R"(process: exec: \"mysql\n-phush\": stat mysql\n-phush: no such file)",
        R"(cannot run \"mysql -phush\": No such file)",
        R"(invalid environment variable \"A=hush\": contains nul)"}) {
    const std::string quoted = "\"kept: " + error + "\"";
    for (const std::string& text :
         {redact_object(R"({"reason":"Failed","message":)" + quoted + "}"),
          redact_object(R"({"annotations":{"shoal.dev/last-rollback":)" + quoted + "}}"),
          Redactor().text("event=container_start_failed error=" + quoted)}) {
      EXPECT_EQ(text.find("hush"), std::string::npos) << text;
      EXPECT_NE(text.find("kept"), std::string::npos) << text;
    }
    EXPECT_TRUE(Redactor().text(quoted + "\nnext line").ends_with("\nnext line"));
  }
}

TEST(Redactor, removes_texts_that_look_like_credentials) {
  const std::pair<const char*, const char*> cases[] = {
      {"a -----BEGIN EC PRIVATE KEY-----\nx\n-----END EC PRIVATE KEY----- b", "a <redacted> b"},
      {"-----BEGIN PRIVATE KEY-----\ncut", "<redacted>"},
      {"join shoal-join-1.0d08.ab now", "join <redacted> now"},
      {"eyJhbGc.eyJzdWI.c2ln", "<redacted>"},
      {"Authorization: Bearer abcdefghijklmnop", "Authorization: Bearer <redacted>"},
      {"postgres://me:hush@db/x", "postgres://<redacted>db/x"},
      {"\xff DB_PASSWORD=\"a b\" next", "\xff DB_PASSWORD=<redacted> next"},
      {"token-file = /etc/shoal/join-token", "token-file = /etc/shoal/join-token"}};
  for (const auto& [text, expected] : cases) EXPECT_EQ(Redactor().text(text), expected);
}

TEST(Redactor, removes_the_values_of_secrets_wherever_they_appear) {
  Redactor redactor;
  // "hunter2\n", "hunter2-long" and "admin"
  redactor.learn(
      *json::parse(R"({"data":{"a":"aHVudGVyMgo=","b":"aHVudGVyMi1sb25n","c":"YWRtaW4="}})"));
  EXPECT_EQ(redactor.text("admin hunter2, hunter2-long, aHVudGVyMgo=, hunter"),
            "admin <redacted>, <redacted>, <redacted>, hunter");
}

}  // namespace
}  // namespace shoal::support
