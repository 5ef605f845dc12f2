#include <gtest/gtest.h>

#include "actors/api/audit/event.hpp"

namespace shoal::api {
namespace {

AuditPolicy policy(const std::string& rules) {
  auto read = AuditPolicy::read("apiVersion: audit.k8s.io/v1\nkind: Policy\n" + rules);
  EXPECT_TRUE(read.ok()) << read.status().message();
  return *read;
}

std::string level(const AuditPolicy& policy, const Caller& caller, std::string_view method,
                  std::string_view path) {
  const Target target = parse_target(method, path, {});
  return std::string(name_of(policy.decide(caller, attributes_of(method, target, {})).level));
}

TEST(AuditPolicy, takes_the_first_rule_that_matches) {
  const auto rules = policy(R"(
rules:
- {level: None, users: [quiet]}
- {level: None, nonResourceURLs: ["/healthz*", /version]}
- level: RequestResponse
  verbs: [create]
  resources: [{group: "", resources: ["pods/*", secrets], resourceNames: [a]}, {group: apps}]
- {level: Request, namespaces: [red], userGroups: [dev]}
- {level: Metadata, resources: [{group: apps, resources: ["*/scale"]}]}
)");
  const Caller ann{"ann", "", {"dev"}}, bob{"bob", "", {}};
  EXPECT_EQ(level(rules, {"quiet", "", {}}, "GET", "/api/v1/namespaces/red/pods"), "None");
  EXPECT_EQ(level(rules, ann, "GET", "/healthz/ping"), "None");
  EXPECT_EQ(level(rules, ann, "GET", "/api/v1/namespaces/red/pods/a"), "Request");
  EXPECT_EQ(level(rules, bob, "GET", "/api/v1/namespaces/red/pods/a"), "None");
  EXPECT_EQ(level(rules, bob, "POST", "/api/v1/namespaces/red/pods/a/eviction"), "RequestResponse");
  EXPECT_EQ(level(rules, bob, "POST", "/api/v1/namespaces/red/pods/b/eviction"), "None");
  EXPECT_EQ(level(rules, bob, "POST", "/apis/apps/v1/namespaces/x/deployments"), "RequestResponse");
  EXPECT_EQ(level(rules, bob, "PUT", "/apis/apps/v1/namespaces/x/deployments/d/scale"), "Metadata");
}

TEST(AuditPolicy, names_the_wrong_field) {
  const auto error = [](const std::string& text) {
    return AuditPolicy::read("apiVersion: audit.k8s.io/v1\nkind: Policy\n" + text)
        .status()
        .message();
  };
  EXPECT_EQ(error(""), "rules: the policy has no rules");
  EXPECT_EQ(error("rules: [{users: [a]}]"), "rules[0].level: Required value");
  EXPECT_EQ(error("rules: [{level: None, verb: get}]"), "rules[0].verb: unknown field");
  EXPECT_EQ(error("rules: [{level: None, resources: [{group: '*'}]}]")
                .find("rules[0].resources[0].group: Invalid value: \"*\": "),
            0u);
  EXPECT_EQ(error("rules: [{level: None, omitStages: [Begin]}]"),
            "rules[0].omitStages: Unsupported value: \"Begin\"");
  EXPECT_EQ(error("rules: [{level: None, namespaces: [a], nonResourceURLs: [/a]}]"),
            "rules[0].nonResourceURLs: rules cannot apply to both regular resources and "
            "non-resource URLs");
}

AuditEvent created(AuditLevel level) {
  auto request = std::make_shared<AuditedRequest>();
  request->config = {.level = level, .omitted = {}, .omit_managed_fields = true};
  request->id = "7";
  request->uri = "/api/v1/namespaces/red/configmaps?dryRun=All";
  request->user_agent = "kubectl";
  request->source_ips = {"10.0.0.1"};
  request->caller = {"ann", "", {"dev"}};
  const Target target = parse_target("POST", "/api/v1/namespaces/red/configmaps", {});
  request->wanted = attributes_of("POST", target, {});
  request->body = Bytes::copy("{\n \"metadata\": {\"name\": \"c\", \"managedFields\": []}}");
  request->content_type = "application/json";
  AuditEvent event{.request = std::move(request), .stage = AuditStage::response_complete};
  event.notes.annotations["authorization.k8s.io/decision"] = "allow";
  event.status = 409;
  event.body = Bytes::copy(
      R"({"kind":"Status","apiVersion":"v1","metadata":{},"status":"Failure","message":"taken","reason":"AlreadyExists","code":409})");
  event.content_type = "application/json";
  return event;
}

constexpr std::string_view before_objects =
    R"("auditID":"7","stage":"ResponseComplete","requestURI":"/api/v1/namespaces/red/configmaps?dryRun=All","verb":"create","user":{"username":"ann","groups":["dev"]},"sourceIPs":["10.0.0.1"],"userAgent":"kubectl","objectRef":{"resource":"configmaps","namespace":"red","name":"c","apiVersion":"v1"},"responseStatus":{"metadata":{},"status":"Failure","message":"taken","reason":"AlreadyExists","code":409})";
constexpr std::string_view after_objects =
    R"(,"requestReceivedTimestamp":"1970-01-01T00:00:00.000000Z","stageTimestamp":"1970-01-01T00:00:00.000000Z","annotations":{"authorization.k8s.io/decision":"allow"}})";

std::string line(std::string_view level, std::string_view objects) {
  return R"({"kind":"Event","apiVersion":"audit.k8s.io/v1","level":")" + std::string(level) +
         "\"," + std::string(before_objects) + std::string(objects) + std::string(after_objects);
}

TEST(AuditEvent, has_the_details_of_its_audit_level) {
  EXPECT_EQ(print_event(created(AuditLevel::metadata)), line("Metadata", ""));
  EXPECT_EQ(print_event(created(AuditLevel::request)),
            line("Request", R"(,"requestObject":{"metadata":{"name":"c"}})"));
}

TEST(AuditEvent, does_not_contain_the_body_of_a_refused_request) {
  AuditEvent event = created(AuditLevel::request);
  event.notes.annotations[AuditTrail::decision] = "forbid";
  EXPECT_EQ(print_event(event).find("requestObject"), std::string::npos);
  event.notes.annotations.clear();
  EXPECT_EQ(print_event(event).find("requestObject"), std::string::npos);
}

}  // namespace
}  // namespace shoal::api
