// The documents that clients request to find out which resources exist.

#include "actors/api/access/request/errors.hpp"
#include "actors/api/discovery/discovery.hpp"
#include "actors/api/openapi/openapi.hpp"
#include "actors/api/server/unstored.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/apiextensions/custom_definition.hpp"
#include "schema/kinds/custom/custom_kind.hpp"

namespace shoal::api {
namespace {

Answer json_answer(std::string body) {
  Answer answer;
  answer.body = std::move(body);
  return answer;
}

Answer text_answer(int status, std::string body) {
  Answer answer;
  answer.status = status;
  answer.content_type = "text/plain; charset=utf-8";
  answer.body = std::move(body);
  return answer;
}

Answer page_not_found() {
  return text_answer(404, "404 page not found\n");
}

std::vector<std::string_view> parts_of(std::string_view path) {
  auto parts = split_at(path, '/');
  std::erase(parts, std::string_view());
  return parts;
}

Answer aggregated(const KindTable& kinds, bool core) {
  Answer answer = json_answer(aggregated_discovery(kinds, core));
  answer.content_type = aggregated_content_type;
  answer.headers.emplace_back("vary", "Accept");
  answer.headers.emplace_back("etag",
                              "\"" + std::to_string(std::hash<std::string>()(answer.body)) + "\"");
  return answer;
}

Answer discovery(const ApiSetup& setup, const std::vector<std::string_view>& parts,
                 std::string_view accept) {
  bool core = parts[0] == "api";
  const auto table = setup.view().kinds();
  const KindTable& kinds = *table;
  if (parts.size() == 1 && wants_aggregated(accept)) return aggregated(kinds, core);
  const auto format = negotiate_accept(accept, false);
  if (!format.ok()) return status_answer(format.status(), {});
  const auto found = [&](std::string body) {
    Answer answer = json_answer(std::move(body));
    if (format->media == Media::yaml) answer.content_type = content_type(*format, false);
    return answer;
  };
  if (parts.size() == 1) return found(core ? api_versions(setup.advertise) : api_group_list(kinds));
  if (parts.size() == 2 && !core) {
    auto group = api_group(kinds, parts[1]);
    return group ? found(*group) : page_not_found();
  }
  auto group = core ? std::string_view() : parts[1];
  auto version = core ? parts[1] : parts[2];
  auto list = api_resource_list(kinds, group, version);
  return list ? found(*list) : status_answer(no_such_resource(), {});
}

json::Value schema_of(const objects::View& view, const custom::CustomKind& kind) {
  const auto definition = view.get<apiextensions::CustomResourceDefinition>("", kind.definition);
  if (!definition) return {};
  for (const auto& version : definition->spec.versions) {
    if (version.name != kind.version || !version.schema_ || !version.schema_->openAPIV3Schema)
      continue;
    return schema_tree(*version.schema_->openAPIV3Schema);
  }
  return {};
}

Answer openapi(const ApiSetup& setup, const Call& call, std::string_view accept,
               std::string_view if_none_match) {
  const auto view = setup.view();
  const auto kinds = view.kinds();
  const CustomKinds custom{*kinds,
                           [&](const custom::CustomKind& kind) { return schema_of(view, kind); }};
  auto found = served_openapi().answer(call.target.path, query_value(call.query, "hash"), accept,
                                       if_none_match, custom);
  if (!found) return page_not_found();
  Answer answer;
  answer.status = found->status;
  answer.content_type = found->content_type;
  answer.body = std::move(found->body);
  if (!found->etag.empty()) answer.headers.emplace_back("etag", found->etag);
  if (!found->location.empty()) answer.headers.emplace_back("location", found->location);
  return answer;
}

Answer metrics_text(const metrics::Registry& registry) {
  auto answer = text_answer(200, registry.render());
  answer.content_type = metrics::content_type;
  return answer;
}

}  // namespace

Answer document(const ApiSetup& setup, const Call& call, std::string_view accept,
                std::string_view if_none_match) {
  auto parts = parts_of(call.target.path);
  if (parts.empty()) return json_answer(root_paths(*setup.view().kinds()));
  bool is_api = parts[0] == "api" || parts[0] == "apis";
  if (is_api && parts.size() <= (parts[0] == "api" ? 2u : 3u))
    return discovery(setup, parts, accept);
  if (call.method != "GET" && call.method != "HEAD") return status_answer(method_not_allowed(), {});
  if (setup.tokens)
    if (auto found = openid_document(*setup.tokens, call.target.path, accept)) return *found;
  if (parts[0] == "openapi") return openapi(setup, call, accept, if_none_match);
  if (parts[0] == "version") return json_answer(version_document(setup.version));
  if (parts[0] == "metrics" && setup.metrics) return metrics_text(*setup.metrics);
  return page_not_found();
}

}  // namespace shoal::api
