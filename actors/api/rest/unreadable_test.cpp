// Stored bytes that cannot be understood are an error, never an absent or empty object.
#include <gtest/gtest.h>

#include "actors/api/rest/read.hpp"
#include "actors/api/rest/testing.hpp"
#include "schema/kinds/common/meta.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/versions.hpp"

namespace shoal::api {
namespace {

class StoredBytes : public ::testing::Test {
 protected:
  static constexpr const char* secrets = "/api/v1/namespaces/default/secrets";
  static constexpr const char* gadget = "/apis/example.com/v2/namespaces/default/gadgets/g";

  void damage(const std::string& key, log::Encoding encoding = log::Encoding::packed) {
    log::Transaction transaction;
    transaction.writes.push_back(
        {.key = key, .uid = "uid", .encoding = encoding, .body = Bytes::copy("damaged")});
    ASSERT_TRUE(log_.commit(std::move(transaction)).committed());
  }
  Call call_of(std::string method, const std::string& path, std::string_view body = "",
               Query query = {}) {
    Call call = testing::call(std::move(method), path, body, std::move(query));
    call.kind = log_.view().find_kind(call.target.group, call.target.version, call.target.plural);
    for (const auto& subresource : call.kind->subresources)
      if (subresource.name == call.target.subresource) call.subresource = &subresource;
    return call;
  }
  int write(std::string method, const std::string& path, std::string_view body = "") {
    return log_.write(call_of(std::move(method), path, body)).status;
  }
  Result<Answer> read(const std::string& path, Query query = {}) {
    const Call call = call_of("GET", path, "", std::move(query));
    if (call.target.verb == Verb::get) return answer_get(call, log_.view(), {});
    return answer_list(call, {log_.view(), log_.store().window(), *log_.cache(), encodings_}, {});
  }

  // Each version has the field spec.size, and one that is named like the version.
  static std::string version(const std::string& name, bool storage, bool served = true) {
    return R"({"name":")" + name + R"(","served":)" + (served ? "true" : "false") +
           R"(,"storage":)" + (storage ? "true" : "false") +
           R"(,"schema":{"openAPIV3Schema":{"type":"object","properties":{"spec":{"type":"object",
           "properties":{"size":{"type":"integer"},")" +
           name + R"(":{"type":"integer"}}}}}}})";
  }
  void define_gadgets(const std::string& versions) {
    ASSERT_EQ(write("POST", definitions_,
                    R"({"metadata":{"name":"gadgets.example.com"},"spec":{"group":"example.com",
                    "scope":"Namespaced","names":{"plural":"gadgets","kind":"Gadget"},
                    "versions":[)" +
                        versions + "]}}"),
              201);
    change_definition("/status", R"({"status":{"acceptedNames":{"plural":"gadgets","kind":"Gadget"},
                      "conditions":[{"type":"Established","status":"True"}]}})");
    ASSERT_EQ(write("POST", "/apis/example.com/v1/namespaces/default/gadgets",
                    R"({"apiVersion":"example.com/v1","kind":"Gadget","metadata":{"name":"g"},
                        "spec":{"size":3,"v1":1}})"),
              201);
  }
  void change_definition(const std::string& subresource, const std::string& patch) {
    ASSERT_EQ(write("PATCH", definitions_ + "/gadgets.example.com" + subresource, patch), 200);
  }
  void set_versions(const std::string& versions) {
    change_definition("", R"({"spec":{"versions":[)" + versions + "]}}");
  }
  void drop_v1() {
    change_definition("/status", R"({"status":{"storedVersions":["v2"]}})");
    set_versions(version("v2", true));
  }
  std::string gadget_version() {
    return std::string(objects::stored_version(
        log_.view().snapshot().get("example.com/gadgets/default/g")->indexes));
  }

  const std::string definitions_ = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  testing::Log log_;
  EncodingCache encodings_;
};

TEST_F(StoredBytes, a_secret_without_its_key_fails_every_request) {
  damage("/secrets/default/s", log::Encoding::encrypted);
  const std::string secret = std::string(secrets) + "/s";
  for (const auto& answer :
       {read(secret), read(secrets), read(secrets, {{"labelSelector", "a"}})}) {
    EXPECT_EQ(answer.status().code(), Code::internal);
    EXPECT_NE(answer.status().message().find("/secrets/default/s"), std::string::npos);
  }
  EXPECT_EQ(write("PATCH", secret, "{}"), 500);
  EXPECT_EQ(write("PUT", secret, R"({"metadata":{"name":"s"}})"), 500);
  EXPECT_EQ(write("DELETE", secret), 500);
  EXPECT_EQ(write("DELETE", secrets), 500);
  EXPECT_TRUE(read("/api/v1/namespaces/other/secrets").ok());
}

TEST_F(StoredBytes, a_damaged_object_can_be_deleted_with_a_special_permission) {
  damage("/secrets/default/s");
  Call call = call_of("DELETE", std::string(secrets) + "/s",
                      R"({"ignoreStoreReadErrorWithClusterBreakingPotential":true})");
  Call by_user = call;
  by_user.caller = {"user", "", {}};
  EXPECT_EQ(log_.write(by_user).status, 403);
  EXPECT_EQ(log_.write(call).status, 200);
  EXPECT_TRUE(read(secrets).ok());
}

TEST_F(StoredBytes, the_option_for_damaged_objects_deletes_no_other_object) {
  const std::string option = R"({"ignoreStoreReadErrorWithClusterBreakingPotential":true})";
  EXPECT_EQ(write("POST", secrets, R"({"metadata":{"name":"intact"}})"), 201);
  EXPECT_EQ(write("DELETE", std::string(secrets) + "/intact", option), 409);
  EXPECT_EQ(write("DELETE", std::string(secrets) + "/absent", option), 404);
  EXPECT_EQ(write("DELETE", secrets, option), 422);
  EXPECT_TRUE(read(std::string(secrets) + "/intact").ok());
}

TEST_F(StoredBytes, a_damaged_admission_rule_refuses_writes) {
  damage("/limitranges/default/limits");
  EXPECT_EQ(write("POST", "/api/v1/namespaces/default/persistentvolumeclaims",
                  R"({"metadata":{"name":"c"},"spec":{"accessModes":["ReadWriteOnce"],
                      "resources":{"requests":{"storage":"1Ti"}}}})"),
            500);
}

TEST_F(StoredBytes, a_custom_resource_is_read_in_its_own_version_until_it_is_written) {
  define_gadgets(version("v1", true));
  set_versions(version("v1", false) + "," + version("v2", true));
  EXPECT_NE(read("/apis/example.com/v1/namespaces/default/gadgets/g")->body.find(R"("v1":1)"),
            std::string::npos);
  EXPECT_EQ(gadget_version(), "v1");
  EXPECT_EQ(write("PATCH", gadget, "{}"), 200);
  EXPECT_EQ(gadget_version(), "v2");
  drop_v1();
  EXPECT_NE(read(gadget)->body.find(R"("spec":{"size":3})"), std::string::npos);
}

TEST_F(StoredBytes, a_custom_resource_in_a_removed_version_is_an_error_until_the_version_returns) {
  define_gadgets(version("v1", true));
  set_versions(version("v1", false) + "," + version("v2", true));
  drop_v1();
  EXPECT_NE(read(gadget).status().message().find("stored in version \"v1\""), std::string::npos);
  set_versions(version("v1", false, false) + "," + version("v2", true));
  EXPECT_NE(read(gadget)->body.find(R"("spec":{"size":3})"), std::string::npos);
}

TEST_F(StoredBytes, the_storage_version_need_not_be_served) {
  define_gadgets(version("v1", false) + "," + version("v2", true, false));
  EXPECT_EQ(gadget_version(), "v2");
}

TEST_F(StoredBytes, a_controller_keeps_the_version_of_an_object_that_needs_a_webhook) {
  define_gadgets(version("v1", true));
  set_versions(version("v1", false) + "," + version("v2", true));
  change_definition("", R"({"spec":{"conversion":{"strategy":"Webhook","webhook":{
      "conversionReviewVersions":["v1"],"clientConfig":{"url":"https://hooks.example.com"}}}}})");
  const auto view = log_.view();
  objects::Operation label{objects::Operation::Verb::update,
                           view.find_stored_kind("example.com", "gadgets"), "default", "g"};
  label.object = view.get(*label.kind, "default", "g")->clone();
  objects::metadata_of(*label.kind, label.object).labels["changed"] = "yes";
  ASSERT_TRUE(log_.commit(plan_operation(log_.context(), view, label)->transaction).committed());
  EXPECT_EQ(gadget_version(), "v1");
  EXPECT_NE(read("/apis/example.com/v1/namespaces/default/gadgets/g")->body.find(R"("v1":1)"),
            std::string::npos);
}

}  // namespace
}  // namespace shoal::api
