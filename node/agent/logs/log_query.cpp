#include "node/agent/logs/log_query.hpp"

#include <algorithm>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/connect.hpp"
#include "schema/base/text.hpp"
#include "schema/model/api/time.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::agent {
namespace {

std::optional<int64_t> number(const api::Query& query, std::string_view name) {
  return parse_integer<int64_t>(api::query_value(query, name));
}

}  // namespace

Result<LogOptions> log_options(const api::Query& query, WallTime now) {
  LogOptions options;
  options.follow = api::is_true(api::query_value(query, "follow"));
  options.previous = api::is_true(api::query_value(query, "previous"));
  options.timestamps = api::is_true(api::query_value(query, "timestamps"));
  options.tail_lines = number(query, "tailLines");
  options.limit_bytes = number(query, "limitBytes");
  if (auto since = number(query, "sinceSeconds"))
    options.since = now - std::chrono::seconds(std::clamp<int64_t>(*since, 0, INT32_MAX));
  auto time = api::query_value(query, "sinceTime");
  if (time.empty()) return options;
  auto since = api::Time::parse(time);
  if (!since.ok()) return api::bad_request(since.status().message());
  options.since = bounded_wall(since->unix_s());
  return options;
}

bool has_container(const core::Pod& pod, std::string_view name) {
  for (const auto* list : {&pod.spec.containers, &pod.spec.initContainers})
    for (const auto& each : *list)
      if (each.name == name) return true;
  for (const auto& each : pod.spec.ephemeralContainers)
    if (each.name == name) return true;
  return false;
}

Status check_log_query(const core::Pod& pod, const api::Query& query) {
  for (const char* name : {"limitBytes", "sinceSeconds", "tailLines"})
    if (api::query_has(query, name) && !number(query, name))
      return api::bad_request("strconv.ParseInt: parsing \"" +
                              std::string(api::query_value(query, name)) + "\": invalid syntax");
  SHOAL_TRY(log_options(query, {}).status());
  std::vector<Cause> causes;
  const auto check = [&](std::string_view name, int64_t least, const char* why) {
    const auto value = number(query, name);
    if (value && *value < least)
      causes.push_back(api::field_invalid(std::string(name), std::to_string(*value), why));
  };
  check("tailLines", 0, "must be greater than or equal to 0");
  check("limitBytes", 1, "must be greater than 0");
  if (api::query_has(query, "sinceSeconds") && !api::query_value(query, "sinceTime").empty())
    causes.push_back(
        schema::forbidden("[]", "at most one of `sinceTime` or `sinceSeconds` may be specified"));
  else
    check("sinceSeconds", 1, "must be greater than 0");
  if (api::query_has(query, "stream"))
    causes.push_back(schema::forbidden("stream", "may not be specified"));
  const std::string& name = pod.metadata.name;
  if (!causes.empty()) return api::invalid({"", "", "PodLogOptions"}, name, std::move(causes));
  return api::check_container(pod, api::query_value(query, "container"));
}

}  // namespace shoal::agent
