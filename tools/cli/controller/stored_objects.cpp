#include "tools/cli/controller/stored_objects.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "actors/net/http/uri.hpp"
#include "schema/base/json/lookup.hpp"
#include "tools/sdk/project/manifests/breaking_changes.hpp"
#include "tools/sdk/project/manifests/manifests.hpp"

namespace shoal::cli {

Status check_stored_objects(ApiSession& api, const json::Value& manifest) {
  if (json::text_at(manifest, "kind") != "CustomResourceDefinition") return {};
  const auto each_object = [&](const std::string& version, const auto& visit) -> Status {
    std::string next;
    do {
      const auto target = fmt::format("/apis/{}/{}/{}?limit=500&continue={}",
                                      json::text_at(manifest, {"spec", "group"}), version,
                                      json::text_at(manifest, {"spec", "names", "plural"}),
                                      http::percent_encode(next, false));
      SHOAL_ASSIGN(const auto body, api.send("GET", target));
      SHOAL_ASSIGN(const auto page, json::parse(body));
      for (const auto& object : json::list_at(page, "items")) visit(object);
      next = json::text_at(page, {"metadata", "continue"});
    } while (!next.empty());
    return {};
  };
  const auto live = api.send("GET", project::path_of(manifest));
  if (live.status().code() == Code::not_found) return {};
  const auto found =
      live.ok() ? project::breaking_changes(json::parse_or_null(*live), manifest, each_object)
                : live.status();
  if (!found.ok())
    return {Code::unavailable, "cannot read the stored objects: " + found.status().message() +
                                   "; --allow-breaking-change skips this check"};
  if (found->empty()) return {};
  return {Code::invalid,
          fmt::format("the new schema would break stored objects:\n  {}\nMake the change in a new "
                      "version with a conversion, change the objects first, or pass "
                      "--allow-breaking-change",
                      fmt::join(*found, "\n  "))};
}

}  // namespace shoal::cli
