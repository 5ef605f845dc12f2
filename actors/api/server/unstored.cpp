#include "actors/api/server/unstored.hpp"

#include "actors/api/access/request/errors.hpp"
#include "actors/api/server/answer.hpp"
#include "actors/api/server/extensions.hpp"
#include "actors/net/http/exchange.hpp"
#include "schema/kinds/kinds.hpp"

namespace shoal::api {
namespace {

bool asks_for_health(std::string_view path) {
  for (std::string_view endpoint : {"/livez", "/readyz", "/healthz"}) {
    if (!path.starts_with(endpoint)) continue;
    if (path.size() == endpoint.size() || path[endpoint.size()] == '/') return true;
  }
  return false;
}

}  // namespace

bool answer_unstored(const ApiSetup& setup, const Call& call, const DocumentHeaders& headers,
                     const std::shared_ptr<http::Exchange>& exchange) {
  const auto answer = [exchange](Answer found) { respond(*exchange, std::move(found)); };
  if (call.method == "TRACE") {
    answer(status_answer(method_not_allowed(), {}));
  } else if (asks_for_health(call.target.path)) {
    answer_health(setup.health, call.target.path, call.query, answer);
  } else if (setup.extensions && call.request && setup.extensions->serve(call, exchange)) {
    return true;
  } else if (!call.target.resource) {
    auto found = document(setup, call, headers.accept, headers.if_none_match);
    if (setup.extensions) setup.extensions->add_to_document(call, found);
    answer(std::move(found));
  } else if (call.target.group == live_group && !(call.kind && is_stored(*call.kind))) {
    if (setup.answer_faults && call.target.plural == "faults")
      setup.answer_faults(setup, call, headers.accept, answer);
    else if (setup.live && setup.live->serves(call.target.plural))
      answer_live(setup, call, headers.accept, answer);
    else
      answer(status_answer(no_such_resource(), {}));
  } else {
    return false;
  }
  return true;
}

}  // namespace shoal::api
