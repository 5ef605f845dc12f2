#include "actors/api/openapi/discovery_documents.hpp"

#include <algorithm>

#include "actors/api/openapi/schemas.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view plain_text_answer = R"({"type":"string"})";

struct DiscoveryType {
  std::string_view name, schema;
};
constexpr DiscoveryType discovery_types[] = {
    {"io.k8s.apimachinery.pkg.apis.meta.v1.APIVersions",
     R"({"description":"The versions of the core group.","type":"object","properties":{)"
     R"("apiVersion":{"type":"string"},"kind":{"type":"string"},)"
     R"("versions":{"type":"array","items":{"type":"string"}},)"
     R"("serverAddressByClientCIDRs":{"type":"array","items":{"type":"object"}}},)"
     R"("required":["versions","serverAddressByClientCIDRs"]})"},
    {"io.k8s.apimachinery.pkg.apis.meta.v1.APIGroup",
     R"({"description":"A group of the API and its versions.","type":"object","properties":{)"
     R"("apiVersion":{"type":"string"},"kind":{"type":"string"},"name":{"type":"string"},)"
     R"("preferredVersion":{"type":"object"},)"
     R"("versions":{"type":"array","items":{"type":"object"}}},"required":["name","versions"]})"},
    {"io.k8s.apimachinery.pkg.apis.meta.v1.APIGroupList",
     R"({"description":"All groups of the API but the core group.","type":"object","properties":{)"
     R"("apiVersion":{"type":"string"},"kind":{"type":"string"},)"
     R"("groups":{"type":"array","items":{"type":"object"}}},"required":["groups"]})"},
    {"io.k8s.apimachinery.pkg.version.Info",
     R"({"description":"The version of the server.","type":"object","properties":{)"
     R"("major":{"type":"string"},"minor":{"type":"string"},"gitVersion":{"type":"string"},)"
     R"("gitCommit":{"type":"string"},"gitTreeState":{"type":"string"},)"
     R"("buildDate":{"type":"string"},"goVersion":{"type":"string"},"compiler":{"type":"string"},)"
     R"("platform":{"type":"string"}},"required":["major","minor","gitVersion"]})"},
};

}  // namespace

std::vector<DiscoveryDocument> discovery_documents(const std::vector<std::string>& groups) {
  std::vector<DiscoveryDocument> documents = {{"api", std::string(discovery_types[0].name)},
                                              {"apis", std::string(discovery_types[2].name)},
                                              {"version", std::string(discovery_types[3].name)},
                                              {".well-known/openid-configuration", ""},
                                              {"openid/v1/jwks", ""}};
  for (const std::string& group : groups)
    documents.push_back({"apis/" + group, std::string(discovery_types[1].name)});
  return documents;
}

void write_discovery(const DiscoveryDocument& document, json::Writer& out) {
  const auto type = std::ranges::find(discovery_types, document.answer, &DiscoveryType::name);
  const bool typed = type != std::end(discovery_types);
  const std::string path = "/" + document.path + (typed ? "/" : "");
  out.plain_key("paths");
  out.raw("{\"" + path + R"(":{"get":{"description":"Returns what the server has.",)" +
          R"("responses":{"200":{"description":"OK","content":{"application/json":{"schema":)" +
          (typed ? "{\"$ref\":\"" + std::string(schema_prefix) + document.answer + "\"}"
                 : std::string(plain_text_answer)) +
          "}}}}}}}");
  out.plain_key("components");
  out.begin_object();
  out.plain_key("schemas");
  out.begin_object();
  if (typed) {
    out.plain_key(type->name);
    out.raw(type->schema);
  }
  out.end_object();
  out.end_object();
}

}  // namespace shoal::api
