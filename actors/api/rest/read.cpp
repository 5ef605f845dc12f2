#include "actors/api/rest/read.hpp"

#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/continue_token.hpp"
#include "actors/api/rest/print.hpp"
#include "actors/api/rest/write_step.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::api {

Result<Freshness> freshness(const Call& call) {
  const bool watch = call.target.verb == Verb::watch;
  SHOAL_ASSIGN(auto options, list_options(call.query, watch));
  Freshness needed;
  SHOAL_ASSIGN(auto version, parse_version(options.resource_version));
  if (!options.continue_token.empty()) {
    // This revision was read from this node or another one, so this node must have reached it.
    SHOAL_ASSIGN(auto token, parse_continue(options.continue_token));
    needed.linearizable = !token.revision;
    needed.at_least = token.revision;
    return needed;
  }
  // It continues after that version, whenever this node reaches it.
  if (watch && version && !options.send_initial_events) return needed;
  needed.linearizable = options.resource_version.empty();
  // "0" accepts any state, except that of a new replica which has not received any state yet.
  needed.at_least = {needed.linearizable ? 0 : std::max<uint64_t>(version, 1)};
  return needed;
}

Result<Answer> answer_get(const Call& call, const objects::View& view, WallTime now) {
  const objects::ReadCheck reads;
  auto box = view.get(*call.kind, call.target.namespace_, call.target.name);
  SHOAL_TRY(reads.status());
  if (!box) return not_found(resource_name(*call.kind), call.target.name);
  Answer answer;
  answer.content_type = content_type(call.response_format, false);
  const PrintOptions options{call.response_format, include_object(call.query), now};
  if (call.subresource && call.subresource->name == "scale") {
    SHOAL_ASSIGN(answer.body, print_scale(*call.kind, *box, options));
  } else {
    answer.body = print_object(*call.kind, *box, options);
  }
  return answer;
}

}  // namespace shoal::api
