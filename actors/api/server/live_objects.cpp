#include "actors/api/server/unstored.hpp"

#include "actors/api/rest/filter.hpp"
#include "actors/api/rest/print.hpp"
#include "actors/api/rest/write_step.hpp"
#include "actors/api/server/resolve.hpp"
#include "actors/api/writes/admission/admission.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/kinds/live.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::api {
namespace {

void complete_metadata(live::Actor& actor, WallTime now) {
  const auto& status = actor.status;
  actor.metadata.uid = actor.metadata.name + "." + std::to_string(status.generation);
  actor.metadata.labels["shoal.dev/node"] = status.path.substr(0, status.path.find('/'));
  actor.metadata.creationTimestamp =
      Time::from_unix_ns(to_unix_ns(now) - static_cast<int64_t>(status.ageSeconds * 1e9));
}

Result<Answer> print_live(const Call& call, const std::string& document, WallTime now) {
  const schema::Kind& kind = *call.kind;
  const std::string& name = call.target.name;
  SHOAL_ASSIGN(const auto options, list_options(call.query, false));
  SHOAL_ASSIGN(auto filter, Filter::make(kind, options));
  filter.only(name);
  SHOAL_ASSIGN(const auto tree, json::parse(document));
  std::span<const json::Value> items(&tree, 1);
  if (const auto* list = tree.find("items")) items = list->elements();
  std::vector<objects::BoxPtr> selected;
  for (const auto& item : items) {
    auto object = std::make_shared<schema::Box>(*kind.structure);
    SHOAL_TRY(schema::decode_json_tree(item, *kind.structure, object->get()));
    if (object->is<live::Actor>()) complete_metadata(object->as<live::Actor>(), now);
    if (filter.matches(kind, *object)) selected.push_back(std::move(object));
  }
  if (!name.empty() && selected.empty()) return not_found(resource_name(kind), name);
  const PrintOptions form{call.response_format, include_object(call.query), now};
  Answer answer;
  answer.content_type = content_type(call.response_format, false);
  answer.body = name.empty() ? print_list(kind, selected, {}, form)
                             : print_object(kind, *selected.front(), form);
  return answer;
}

// The details have no uid, so kubectl does not wait for the object to disappear.
Status deleted_live(const Call& call) {
  StatusDetails details;
  details.name = call.target.name;
  details.group = call.kind->group;
  details.kind = call.kind->plural;
  return {Code::ok, "", std::move(details)};
}

// Turns the dry run of a deletion into a get.
Status prepare_live(const ApiSetup& setup, Call& call, std::string_view accept) {
  SHOAL_TRY(resolve(call, [&] { return setup.view(); }));
  SHOAL_TRY(negotiate(call, accept));
  if (call.target.verb != Verb::remove) return {};
  SHOAL_ASSIGN(auto options, write_options(call.query, Verb::remove, false));
  SHOAL_ASSIGN(const auto removal, remove_options(call, options.dry_run));
  if (removal.uid || removal.resource_version)
    return bad_request("preconditions are not supported for " + call.target.qualified());
  if (options.dry_run) call.target.verb = Verb::get;
  return {};
}

}  // namespace

void answer_live(const ApiSetup& setup, Call call, std::string_view accept,
                 std::function<void(Answer)> done) {
  const Status prepared = prepare_live(setup, call, accept);
  if (!prepared.ok()) return done(status_answer(prepared, {}));
  setup.live->answer(call, [call, done = std::move(done), clock = setup.clock](Answer found) {
    if (found.status != 200) return done(std::move(found));
    if (call.target.verb == Verb::remove) return done(status_answer(deleted_live(call), {}));
    auto answer = print_live(call, found.body, clock->wall());
    done(answer.ok() ? std::move(*answer) : status_answer(answer.status(), {}));
  });
}

}  // namespace shoal::api
