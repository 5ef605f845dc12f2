#include "node/base/writer/node_writer.hpp"

#include "actors/api/writes/admission/plugins.hpp"
#include "actors/api/writes/registry/write_steps.hpp"
#include "node/base/writer/node_context.hpp"
#include "node/base/writer/writes.capnp.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/codec/capnp/message.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/core/node_labels.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"

namespace shoal::node {
namespace {

Result<WriteVerb> wire_verb(const objects::Operation& operation) {
  using enum objects::Operation::Verb;
  if (operation.verb == create) return WriteVerb::create;
  if (operation.verb == update) return WriteVerb::update;
  if (operation.verb == update_status) return WriteVerb::update_status;
  if (operation.verb == remove) return WriteVerb::remove;
  return Status(Code::forbidden, "a worker can only create, update and delete objects");
}

// Leaves out what the replica takes from the stored object.
Bytes needed_part(const objects::Operation& operation) {
  const schema::Kind& kind = *operation.kind;
  const bool of_status = operation.verb == objects::Operation::Verb::update_status;
  schema::Box part = of_status ? schema::Box(*kind.structure) : operation.object.clone();
  if (of_status) api::copy_field(*kind.structure, "status", operation.object, part);
  auto& metadata = objects::metadata_of(kind, part);
  metadata.name = operation.name;
  metadata.namespace_ = operation.namespace_;
  metadata.managedFields.clear();
  return schema::encode_message(*kind.structure, part.get());
}

// Makes the write conditional, so that it can be repeated at another replica.
Result<ObjectWrite> wire_form(const objects::View& view, const objects::Operation& operation) {
  const schema::Kind& kind = *operation.kind;
  ObjectWrite write;
  SHOAL_ASSIGN(write.verb, wire_verb(operation));
  write.resource = kind.plural;
  write.namespace_ = operation.namespace_;
  write.name = operation.name;
  write.uid = operation.uid;
  write.expected = operation.expected;
  if (write.verb != WriteVerb::remove) write.object = needed_part(operation);
  if (write.verb == WriteVerb::create) return write;
  const auto stored = view.snapshot().get(objects::key_of(kind, write.namespace_, write.name));
  if (!stored) return api::not_found(api::resource_name(kind), write.name);
  if (write.uid.empty()) write.uid = stored->uid;
  if (!write.expected && write.verb != WriteVerb::remove) write.expected = stored->revision;
  return write;
}

// The other plugins read kinds that a worker does not have.
const api::DisabledPlugins& all_but_node_restriction() {
  static const api::DisabledPlugins disabled = [] {
    std::vector<std::string> names;
    for (const auto& plugin : api::plugins())
      if (plugin.name != "NodeRestriction") names.emplace_back(plugin.name);
    return std::make_shared<const std::vector<std::string>>(std::move(names));
  }();
  return disabled;
}

// A driver with invalid values must be refused before it gets into the shared objects of the node.
bool is_checked_on_worker(const objects::Operation& operation) {
  return operation.kind->plural == "csinodes" ||
         (operation.kind->plural == "nodes" && operation.verb == objects::Operation::Verb::update);
}

Result<store::Outcome> outcome_of(const Result<NodeAnswer>& answer) {
  SHOAL_TRY(answer);
  const Code code = answer->refusal.code();
  store::Outcome outcome;
  if (answer->stale_epoch)
    outcome.refusal = store::Refusal::node_epoch;
  else if (code == Code::conflict)
    outcome.refusal = store::Refusal::revision;
  else if (code == Code::already_exists)
    outcome.refusal = store::Refusal::absent;
  else
    SHOAL_TRY(answer->refusal);
  outcome.last = answer->revision;
  outcome.first = answer->changed ? outcome.last : outcome.last.next();
  return outcome;
}

void send_for_outcome(const WritesRef& actor, NodeRequest request, Reply<store::Outcome> reply) {
  if (reply)
    request.reply = Reply<NodeAnswer>(
        [reply](const Result<NodeAnswer>& answer) { reply.answer(outcome_of(answer)); });
  (void)actor.send(std::move(request));  // a full mailbox destroys the reply, which reports that
}

}  // namespace

Result<std::optional<NodeWrite>> NodeWriter::plan(const NodeName& node, NodeEpoch epoch,
                                                  const objects::View& view,
                                                  const objects::Operation& operation, WallTime now,
                                                  Seed seed) const {
  std::optional<NodeWrite> write;
  if (!on_worker() || is_checked_on_worker(operation)) {
    api::WriteContext context;
    act_as_node(node, context);
    context.now = now;
    context.seed = seed;
    if (on_worker())
      context.disabled_plugins = all_but_node_restriction();
    else
      context.caller.groups.emplace_back(core::replicas_group);
    SHOAL_ASSIGN(auto planned, plan_at_epoch(context, node, epoch, view, operation));
    if (planned.unchanged) return write;
    if (!on_worker()) return std::optional(NodeWrite{std::move(planned.transaction), nullptr});
  }
  SHOAL_ASSIGN(ObjectWrite sent, wire_form(view, operation));
  sent.epoch = epoch;
  write.emplace().request = std::make_shared<NodeRequest>(NodeRequest{node, std::move(sent), {}});
  return write;
}

void NodeWriter::operator()(NodeWrite write, Reply<store::Outcome> reply,
                            const journal::Cause& cause) const {
  if (!write.request) return propose_(std::move(write.transaction), std::move(reply), cause);
  auto& sent = std::get<ObjectWrite>(write.request->action);
  sent.actor = log_context().actor;
  sent.observed = cause.wake.trigger == journal::Trigger::observation;
  sent.continues = cause.wake.trigger == journal::Trigger::progress;
  sent.follows = cause.wake.trigger == journal::Trigger::version;
  sent.reason = cause.reason;
  send_for_outcome(actor_, std::move(*write.request), std::move(reply));
}

Status NodeWriter::post(const NodeName& node, const objects::View& view,
                        const objects::Operation& operation, WallTime now, Seed seed) const {
  SHOAL_ASSIGN(auto write,
               plan(node, view.snapshot().node_epoch(node), view, operation, now, seed));
  if (write) (*this)(std::move(*write), {});
  return {};
}

void NodeWriter::report_strike(const NodeName& node, const StrikeReport& strike,
                               Reply<store::Outcome> reply) const {
  send_for_outcome(actor_, NodeRequest{node, strike, {}}, std::move(reply));
}

}  // namespace shoal::node
