#include "actors/controllers/ingress/ingress.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/ingress/gateway.hpp"
#include "actors/controllers/load_balancer/load_balancer.hpp"
#include "actors/controllers/testing/story.hpp"
#include "actors/routing/http_route.hpp"
#include "actors/routing/table.hpp"

namespace shoal::controllers {
namespace {

std::string describe(const routing::Access& access) {
  std::string out;
  for (const auto& range : access.denied) out += "[not from " + range + "] ";
  for (const auto& range : access.allowed) out += "[from " + range + "] ";
  if (access.address_or_password) out += "or ";
  if (access.basic_auth) out += "[password in " + access.basic_auth->secret + "] ";
  if (access.requests_per_second) out += "[" + std::to_string(access.requests_per_second) + "/s] ";
  return out;
}

std::string describe(const routing::Rule& rule) {
  if (rule.access && rule.access->closed) return "503";
  std::string out = rule.access ? describe(*rule.access) : "";
  const auto& url = rule.url;
  const std::string path =
      url.path ? (url.only_prefix ? " with the prefix " : " with the path ") + *url.path : "";
  if (url.redirect_status)
    return out + "redirect" + (url.location.empty() && url.scheme.empty() ? "" : " to ") +
           url.location + url.scheme + path;
  for (const auto& backend : rule.backends)
    if (backend.weight > 0 && !backend.service.empty())
      return out + backend.service + (backend.http2 ? " (HTTP/2)" : "") +
             (backend.tls ? " (TLS)" : "") + path;
  return out + std::to_string(rule.status_without_backend);
}

// "certificates HOST ..." prints the Secret of each host.
std::string certificates(const objects::View& view, const std::vector<std::string>& words) {
  std::string out;
  for (const auto& word : words)
    if (const auto* entry =
            word.find('.') == word.npos ? nullptr : routing::Table::of(view)->find_tls(word))
      out += word + ": " + entry->second.tls->secret + "\n";
  return out;
}

// "requests [METHOD] [HEADER=VALUE] [@GATEWAY] URL ..." prints what happens to each request.
// With @GATEWAY, it goes to the address of that Gateway in the namespace default.
std::string requests(const objects::View& view, const std::vector<std::string>& words) {
  const auto table = routing::Table::of(view);
  std::string out, service, method = "GET";
  std::vector<routing::Field> headers;
  for (const auto& word : words) {
    if (!word.starts_with("http")) {
      if (const size_t equals = word.find('='); equals != word.npos)
        headers.emplace_back(word.substr(0, equals), word.substr(equals + 1));
      else if (word[0] == '@')
        service = "default/" + routing::gateway_service_name(word.substr(1));
      else
        method = word;
      continue;
    }
    const size_t host = word.find("//") + 2, path = word.find('/', host);
    const size_t colon = std::min(word.find(':', host), path);
    routing::ListenerPort port{word.starts_with("https")};
    if (colon < path) port.number = std::stoi(word.substr(colon + 1));
    port.service = service;
    const routing::Request request{port, word.substr(host, colon - host),
                                   std::string_view(word).substr(path), method, headers};
    const auto* rule = table->find(request).rule;
    out += (rule ? describe(*rule) : "404") + "\n";
  }
  return out;
}

// "conditions PLURAL" prints the conditions that report more than the normal state.
std::string conditions(const objects::View& view, const std::vector<std::string>& words) {
  std::string out;
  for (const auto& object : routing::list_resources(view, words.back())) {
    const auto print = [&](const std::string& title, const json::Value& owner) {
      out += title + "\n";
      for (const auto& each : list_at(owner, "conditions"))
        if (text_at(each, "reason") != text_at(each, "type"))
          out += "    " + text_at(each, "type") + "=" + text_at(each, "status") + " " +
                 text_at(each, "reason") + ": " + text_at(each, "message") + "\n";
    };
    const auto status = json::parse_or_null(object->status.text());
    print(object->metadata.name, status);
    for (const auto& each : list_at(status, "listeners"))
      print("  listener " + text_at(each, "name") +
                ", routes: " + std::to_string(integer_at(each, "attachedRoutes")),
            each);
    for (const auto& each : list_at(status, "parents"))
      print("  parent " + text_at(at(each, "parentRef"), "name"), each);
  }
  return out;
}

// "sites" prints the hosts that the table tells apart, with their numbers of matches at port 80.
std::string sites(const objects::View& view, const std::vector<std::string>&) {
  const auto table = routing::Table::of(view);
  std::string out;
  for (const auto& host : table->distinct_hosts())
    out += "\"" + host + "\": " + std::to_string(table->candidates({}, host).size()) + "\n";
  return out;
}

TEST(Ingress, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<IngressController>(), row<GatewayController>(),
                                  row<LoadBalancerController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows,
                                    {{"requests", requests},
                                     {"conditions", conditions},
                                     {"certificates", certificates},
                                     {"sites", sites}}),
            "");
}

TEST(IngressRoutes, prefer_the_most_specific_host_and_path) {
  testing::StoryRunner runner{std::span<const ControllerRow>()};
  ASSERT_EQ(runner.run(R"(given
kind: Ingress
metadata: {name: web}
spec:
  rules:
  - http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: any}}}]}
  - host: "*.example.com"
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: wildcard}}}]}
  - host: www.example.com
    http:
      paths:
      - {path: /a/, pathType: Prefix, backend: {service: {name: short}}}
      - {path: /a/b, pathType: Prefix, backend: {service: {name: long}}}
      - {path: /a/b, pathType: Exact, backend: {service: {name: exact}}}
      - {path: /c//d, pathType: ImplementationSpecific, backend: {service: {name: slashes}}}
---
kind: Ingress
metadata: {name: thief, namespace: other}
spec:
  rules:
  - host: x.example.com
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: thief}}}]}
)"),
            "");
  const auto routes = *routing::Table::of(runner.world().model().view());
  const std::array<std::string, 3> cases[] = {{"www.example.com", "/a", "default/short"},
                                              {"www.example.com", "/a/bc", "default/short"},
                                              {"www.example.com", "/a/b", "default/exact"},
                                              {"www.example.com", "/a/b/", "default/long"},
                                              {"www.example.com", "/ab", ""},
                                              {"www.example.com", "/c//d", "default/slashes"},
                                              {"x.example.com", "/a", "default/wildcard"},
                                              {"y.x.example.com", "/", "default/any"},
                                              {"example.com", "/", "default/any"},
                                              {"", "/", "default/any"}};
  for (const auto& [host, path, service] : cases) {
    const auto* rule = routes.find({{}, host, path}).rule;
    EXPECT_EQ(rule ? rule->backends[0].service : "", service) << host << path;
  }
}

TEST(IngressRoutes, are_not_read_again_after_a_status_update) {
  testing::StoryRunner runner{std::span<const ControllerRow>()};
  const auto table_after = [&](const std::string& command) {
    EXPECT_EQ(runner.run(command), "");
    return routing::Table::of(runner.world().model().view());
  };
  const auto first =
      table_after("given\nkind: Ingress\nmetadata: {name: a}\nspec: {rules: [{host: a.test}]}");
  EXPECT_EQ(first, table_after("status ingress default/a\n"
                               "loadBalancer: {ingress: [{ip: 10.0.0.1}]}"));
  EXPECT_NE(first, table_after("patch ingress default/a\nspec: {rules: [{host: b.test}]}"));
}

TEST(HttpRoutes, reuse_regular_expressions) {
  testing::StoryRunner runner{std::span<const ControllerRow>()};
  const auto spec = json::parse_or_null(
      R"({"rules":[{"matches":[{"path":{"type":"RegularExpression","value":"/a"}}]}]})");
  routing::Patterns patterns;
  patterns.reusable["/a"] = routing::starting_with("/reused");
  const auto route = routing::read_http_route(runner.world().model().view(), spec, "a", patterns);
  EXPECT_TRUE(route.rules.at(0).matches.at(0).accepts({}, "/reused"));
}

TEST(HttpRoutes, with_an_invalid_regular_expression_keep_the_paths_that_it_may_mean) {
  testing::StoryRunner runner{std::span<const ControllerRow>()};
  const auto keeps = [&](const std::string& pattern, std::string_view path) {
    const auto spec = json::parse_or_null(
        R"({"rules":[{"matches":[{"path":{"type":"RegularExpression","value":")" + pattern +
        R"("}}]}]})");
    routing::Patterns patterns;
    const auto route = routing::read_http_route(runner.world().model().view(), spec, "a", patterns);
    return route.unsupported && route.rules.at(0).matches.at(0).accepts({}, path);
  };
  EXPECT_TRUE(keeps("/ab?(?!x)", "/a"));
  EXPECT_FALSE(keeps("/ab+(?!x)", "/a"));
  EXPECT_TRUE(keeps("/a(?!x)|/b", "/b"));
  EXPECT_FALSE(keeps("/a(?!x|y)", "/b"));
  EXPECT_TRUE(keeps("*", "/b"));
}

// If each reference parsed the grants, this test would parse 200 million of them and time out.
TEST(ReferenceGrants, are_indexed_and_do_not_combine) {
  testing::StoryRunner runner{std::span<const ControllerRow>()};
  ASSERT_EQ(runner.run(R"(given
kind: CustomResourceDefinition
metadata: {name: referencegrants.gateway.networking.k8s.io}
spec:
  group: gateway.networking.k8s.io
  scope: Namespaced
  names: {plural: referencegrants, kind: ReferenceGrant}
  versions:
  - name: v1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
status:
  acceptedNames: {plural: referencegrants, kind: ReferenceGrant}
  conditions: [{type: Established, status: "True"}]
  storedVersions: [v1]
)"),
            "");
  for (int i = 0; i < 2000; ++i) {
    const auto name = "n" + std::to_string(i);
    ASSERT_EQ(
        runner.run(
            "given\nkind: ReferenceGrant\nmetadata: {name: " + name +
            "}\nspec: {from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: " +
            name + "}], to: [{kind: Service, name: " + name + "}]}"),
        "");
  }
  const auto view = runner.world().model().view();
  const auto to = json::parse_or_null(R"({"namespace": "default", "name": "n1"})");
  const auto elsewhere = json::parse_or_null(R"({"namespace": "other", "name": "n1"})");
  EXPECT_FALSE(routing::resolve(view, to, "Service", "HTTPRoute", "n1").problem);
  EXPECT_TRUE(routing::resolve(view, to, "Secret", "HTTPRoute", "n1").problem);
  EXPECT_TRUE(routing::resolve(view, to, "Service", "Gateway", "n1").problem);
  EXPECT_TRUE(routing::resolve(view, elsewhere, "Service", "HTTPRoute", "n1").problem);
  for (int i = 0; i < 100'000; ++i)
    ASSERT_TRUE(routing::resolve(view, to, "Service", "HTTPRoute", "n2").problem);
}

}  // namespace
}  // namespace shoal::controllers
