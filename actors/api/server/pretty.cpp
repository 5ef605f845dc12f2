#include "actors/api/server/answer.hpp"

#include <algorithm>

#include "actors/net/http/forwarding_exchange.hpp"
#include "schema/base/json/extent.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::api {
namespace {

class PrettyExchange final : public http::ForwardingExchange {
 public:
  using ForwardingExchange::ForwardingExchange;

  void respond(http::Response response) override {
    if (response.headers.find("content-type").starts_with("application/json")) indent(response);
    ForwardingExchange::respond(std::move(response));
  }

 private:
  static void indent(http::Response& response) {
    const Bytes body = response.whole_body();
    // Each value gets a line, which is indented by up to two spaces for each level.
    constexpr size_t indentation_max_bytes = 32u << 20;
    const json::Extent extent = json::extent_of(body.view());
    if (extent.values * extent.depth * 2 > indentation_max_bytes) return;
    const auto value = json::parse(body.view());
    if (!value.ok()) return;
    std::string text;
    json::print_pretty(*value, text);
    response.body = Bytes::copy(text);
    response.rest.clear();
  }
};

bool wants_pretty(const Call& call) {
  constexpr std::string_view yes[] = {"1", "t", "T", "true", "TRUE", "True"};
  constexpr std::string_view people[] = {"curl", "Wget", "Mozilla/5.0"};
  for (const auto& [name, value] : call.query)
    if (name == "pretty" && !value.empty()) return std::ranges::find(yes, value) != std::end(yes);
  return std::ranges::any_of(
      people, [&call](std::string_view agent) { return call.user_agent.starts_with(agent); });
}

}  // namespace

std::shared_ptr<http::Exchange> pretty(const Call& call, std::shared_ptr<http::Exchange> under) {
  // Other documents, such as those of OpenAPI, are sent as they are.
  if (!call.target.path.starts_with("/api") || !wants_pretty(call)) return under;
  return std::make_shared<PrettyExchange>(std::move(under));
}

}  // namespace shoal::api
