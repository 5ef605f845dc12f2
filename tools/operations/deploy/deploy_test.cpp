#include <gtest/gtest.h>

#include "schema/base/golden/golden.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "tools/operations/deploy/steps.hpp"

namespace shoal::deploy {
namespace {

// Answers each GET with the entry whose key the URL ends with. Time passes only in pauses.
class Deploy : public testing::Test, public Clock {
 protected:
  MonoTime mono() const override { return now_; }
  WallTime wall() const override { return {}; }

  ClusterApi api() {
    const auto send = [this](const std::string&, const std::string& url,
                             const std::string&) -> ClusterApi::Answer {
      for (const auto& [ending, answer] : answers_)
        if (url.ends_with(ending)) return answer;
      return Status(Code::not_found, "absent");
    };
    return {send, {}, [](const std::string&) {}, [this](Duration time) { now_ += time; }, this};
  }
  void answer(const std::string& ending, const std::string& text) {
    answers_.insert_or_assign(ending, text);
  }
  void have_pod(const std::string& version, const std::string& status) {
    answer("/deployments/app", R"({"spec": {"replicas": 1}})");
    answer("%3Dapp",
           R"({"items": [{"metadata": {"name": "p", "annotations": {"shoal.dev/deployed": ")" +
               version + R"("}}, "status": {"containerStatuses": [)" + status + "]}}]}");
  }
  Status rollout() { return await_rollout(api(), app_, now_ + 300s); }

  const std::string own_ =
      R"("metadata": {"labels": {"app.kubernetes.io/managed-by": "shoal-deploy"}})";
  Application app_{"app", "shop", "app:1", "app.example.com", 8080};
  std::map<std::string, ClusterApi::Answer> answers_;
  MonoTime now_;
};

TEST_F(Deploy, makes_ordinary_objects) {
  app_.acme = true;
  app_.environment = {"A=b=c"};
  app_.arguments = {"--fast"};
  std::string text;
  for (const Object& object : objects_of(app_)) text += "---\n" + yaml::print(object.content);
  EXPECT_EQ(golden::check_text("testdata/objects.yaml", text), "");
}

TEST_F(Deploy, only_a_new_claim_gets_the_class_replicated) {
  for (const char* wrong : {"", "/data", "data:5Gi", "/:5Gi", "/data:5", "/data:5Gi:ro"})
    EXPECT_FALSE(set_volume(app_, wrong).ok()) << wrong;
  ASSERT_TRUE(set_volume(app_, "/data:5Gi").ok());
  const auto chosen = [&] {
    return complete_application(api(), app_, {.name = true}).ok() ? app_.volume_class : "refused";
  };
  EXPECT_EQ(chosen(), "");
  answer("/storageclasses/replicated", "{}");
  EXPECT_EQ(chosen(), "replicated");
  answer("/app-data", R"({"spec": {"storageClassName": "local-path"}})");
  EXPECT_EQ(chosen(), "refused");
  answer("/deployments/app", json::print(objects_of(app_).at(1).content));
  EXPECT_EQ(chosen(), "local-path");
  app_.volume_path = "";
  EXPECT_EQ(chosen(), "refused");
}

TEST_F(Deploy, derives_a_valid_name_from_any_image) {
  EXPECT_EQ(application_name(*oci::parse_name("r.example/team/my_app.v2:1")), "my-app-v2");
  EXPECT_EQ(application_name(*oci::parse_name("2048")), "app-2048");
}

TEST_F(Deploy, uses_acme_unless_the_cluster_is_known_to_lack_it) {
  answer("/ingresses", "{}");
  ASSERT_TRUE(complete_application(api(), app_, {}).ok());
  EXPECT_FALSE(app_.acme);
  answers_.emplace("/shoal-acme", Status(Code::forbidden, "no"));
  ASSERT_TRUE(complete_application(api(), app_, {}).ok());
  EXPECT_TRUE(app_.acme);
}

TEST_F(Deploy, advises_the_api_address_for_the_dns_record) {
  using Addresses = std::vector<std::string>;
  const Addresses nodes{"10.0.0.1", "10.0.0.2"};
  answers_.emplace("/shoal-api", Status(Code::forbidden, "no"));
  EXPECT_EQ(addresses_for_dns(api(), nodes, "10.0.0.2"), nodes);
  EXPECT_EQ(addresses_for_dns(api(), nodes, "10.0.0.100"), Addresses{"10.0.0.100"});
  answer("/shoal-api", R"({"data": {"address": "10.0.0.100"}})");
  EXPECT_EQ(addresses_for_dns(api(), nodes, "10.0.0.2"), Addresses{"10.0.0.100"});
  EXPECT_EQ(addresses_for_dns(api(), nodes, "203.0.113.7"), Addresses{"203.0.113.7"});
}

TEST_F(Deploy, keeps_the_number_of_replicas) {
  answer("/deployments/app", "{" + own_ + R"(, "spec": {"replicas": 7,
      "template": {"spec": {"containers": [{"image": "app:1"}]}}}})");
  ASSERT_TRUE(complete_application(api(), app_, {.replicas = true}).ok());
  EXPECT_EQ(app_.replicas, 2);
  ASSERT_TRUE(complete_application(api(), app_, {}).ok());
  EXPECT_EQ(app_.replicas, 7);
}

TEST_F(Deploy, replaces_neither_the_objects_nor_the_site_of_others) {
  answer("/services/app", R"({"kind": "Service"})");
  EXPECT_EQ(complete_application(api(), app_, {.name = true}).code(), Code::already_exists);
  answers_.clear();
  answer("/ingresses", R"({"items": [{"spec": {"rules": [{"host": "app.example.com"}]}}]})");
  EXPECT_EQ(complete_application(api(), app_, {.name = true}).code(), Code::already_exists);
}

TEST_F(Deploy, knows_an_application_by_its_host) {
  answer("/ingresses", R"({"items": [{"spec": {"rules": [{"host": "app.example.com"}]},
      "metadata": {"name": "first", "namespace": "shop",
                   "labels": {"app.kubernetes.io/managed-by": "shoal-deploy"}}}]})");
  ASSERT_TRUE(complete_application(api(), app_, {}).ok());
  EXPECT_EQ(app_.name, "first");
  app_.host = "second.example.com";
  ASSERT_TRUE(complete_application(api(), app_, {.name = true}).ok());
  EXPECT_EQ(app_.name, "first");
  ASSERT_TRUE(complete_application(api(), app_, {}).ok());
  EXPECT_EQ(app_.name, "second-example-com");
}

TEST_F(Deploy, another_image_does_not_take_a_name_if_only_one_of_them_has_a_host) {
  const auto code = [&](const char* image, const char* host,
                        ExplicitOptions explicit_options = {}) {
    app_.image = image;
    app_.host = host;
    return complete_application(api(), app_, explicit_options).code();
  };
  answer("/deployments/app", "{" + own_ + R"(, "spec": {"template": {"spec": {"containers":
      [{"name": "app", "image": "r.example/one/app:1"}]}}}})");
  EXPECT_EQ(code("r.example/two/app:1", "app.example.com"), Code::already_exists);
  EXPECT_EQ(code("r.example/two/app:1", "app.example.com", {.name = true}), Code::ok);
  EXPECT_EQ(code("r.example/one/app:2", "app.example.com"), Code::ok);
  EXPECT_EQ(code("r.example/two/app:1", ""), Code::ok);
  answer("/ingresses/app", "{" + own_ + "}");
  EXPECT_EQ(code("r.example/two/app:1", ""), Code::already_exists);
  EXPECT_EQ(code("r.example/one/app:2", ""), Code::ok);
  EXPECT_EQ(code("r.example/two/app:1", "app.example.com"), Code::ok);
  answers_.erase("/deployments/app");  // the Ingress would still lead to the new pods
  EXPECT_EQ(code("r.example/two/app:1", ""), Code::already_exists);
  answers_.insert_or_assign("/ingresses/app", Status(Code::forbidden, "no"));
  EXPECT_EQ(code("r.example/two/app:1", ""), Code::ok);
}

TEST_F(Deploy, gives_up_early_only_if_its_own_pods_keep_failing) {
  const std::string crashes = R"({"lastState": {"terminated": {"exitCode": 3}}})";
  have_pod(app_.version(), crashes);
  EXPECT_NE(rollout().message().find("exit code 3"), std::string::npos);
  EXPECT_LT(now_, MonoTime(20s));
  have_pod("earlier", crashes);
  EXPECT_EQ(rollout().code(), Code::timeout);
}

TEST_F(Deploy, names_the_port_if_nothing_listens) {
  have_pod(app_.version(), R"({"state": {"running": {}}})");
  EXPECT_NE(rollout().message().find("on port 8080"), std::string::npos);
}

}  // namespace
}  // namespace shoal::deploy
