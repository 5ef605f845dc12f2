#include "node/agent/registrar_actor.hpp"

#include "actors/cluster/rules/dead_node.hpp"
#include "actors/cluster/rules/member.hpp"
#include "node/agent/resources/node_object.hpp"
#include "storage/objects/key.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::agent {
namespace {

constexpr Duration write_retry_after = 500ms;
constexpr Duration revocation_poll_gap = 100ms;
constexpr Duration lease_retry = 1s;
constexpr Duration capabilities_timeout = 1s;

using Verb = objects::Operation::Verb;

template <class T>
objects::Operation operation(Verb verb, const std::string& namespace_, T value) {
  objects::Operation o;
  o.verb = verb;
  o.kind = &objects::View::kind_of<T>();
  o.namespace_ = namespace_;
  o.name = value.metadata.name;
  o.object = schema::Box::of(std::move(value));
  return o;
}

// The agent reports changes of the Node object, and nothing else changes on a simulated node.
Duration check_every(const AgentSetup& setup) {
  return setup.hosted_by.empty() ? 10s : 300s;
}

bool is_dead_member(const AgentSetup& setup, const objects::View& view) {
  const auto record = view.snapshot().get(
      cluster::member_key(setup.hosted_by.empty() ? setup.node : setup.hosted_by));
  if (!record) return false;
  const auto member = cluster::decode_member(store::body_of(*record));
  return member.ok() && member->dead;
}

// Simulated nodes renew in groups. The writes of a group share log entries, while those of all
// nodes at once would exceed what a process may have in flight.
Duration next_renewal(const AgentSetup& setup, MonoTime now) {
  if (setup.hosted_by.empty()) return lease_renewal;
  constexpr unsigned groups = 10;
  unsigned group = 0;
  for (const unsigned char c : setup.node) group = (group + c) % groups;
  return lease_renewal - (now.time_since_epoch() + lease_renewal / groups * group) % lease_renewal;
}

}  // namespace

RegistrarActor::RegistrarActor(Context& context, std::shared_ptr<const NodeParts> parts)
    : Actor(context), parts_(std::move(parts)) {}

Status RegistrarActor::start() {
  ready_ = parts_->table->adopted();
  requeue_in(Duration::zero());
  send_later(Duration::zero(), RenewLease{});
  return {};
}

void RegistrarActor::on(const AgentReady& m) {
  ready_ = m.epoch;
  reconcile();
}

void RegistrarActor::requeue_in(Duration delay) {
  if (timer_) context().cancel(*timer_);
  timer_ = send_later(delay, CheckNode{});
}

void RegistrarActor::reconcile() {
  if (writing_) {
    again_ = true;
    return;
  }
  if (!runtime_.images) return update_node();  // the capabilities of other runtimes never change
  writing_ = true;
  ask(setup().runtime.ref,
      runtime::ReadCapabilities{reply_as(CapabilitiesRead{}, capabilities_timeout)});
}

void RegistrarActor::on(const CapabilitiesRead& m) {
  if (m.status.ok()) runtime_ = m.value;
  writing_ = false;
  // The answer may be older than the change that was reported meanwhile.
  if (again_) {
    again_ = false;
    return reconcile();
  }
  update_node();
}

void RegistrarActor::update_node() {
  const objects::View view = setup().view();
  auto stored = view.get<core::Node>("", setup().node);
  NodeEpoch epoch = view.snapshot().node_epoch(setup().node);
  if (!stored) return write(operation(Verb::create, "", new_node(setup())), view);
  // The leader keeps a flapping node dead for a while, and would undo each report of Ready.
  if (cluster::is_declared_dead(*stored) && is_dead_member(setup(), view))
    return requeue_in(revocation_poll_gap);
  core::Node next = *stored;
  if (correct_labels(setup(), next))
    return write(operation(Verb::update, "", std::move(next)), view);
  // Reports Ready only under the epoch that the agent has taken over. After a restart, this has not
  // happened yet, and the stored condition is kept. It is not Ready if the node was declared dead.
  bool ready = runtime_.problem.empty() && (ready_ ? ready_ == epoch : is_ready(*stored));
  const auto measured = parts_->resources->report();
  const NodeReport report = measured          ? *measured
                            : setup().machine ? report_in(stored->status)
                                              : NodeReport{.images = stored->status.images};
  if (!registered_) remove_former_address(setup(), next.status);
  next.status = node_status(setup(), runtime_, next.status, report, ready, context().wall());
  registered_ |= next.status.addresses == stored->status.addresses;
  if (next.status == stored->status) return requeue_in(check_every(setup()));
  NodeWritten then{stored->metadata.uid, node_events(stored->status, next.status)};
  write(operation(Verb::update_status, "", std::move(next)), view, std::move(then));
}

// Each renewal schedules the next one.
void RegistrarActor::on(const RenewLease&) {
  const objects::View view = setup().view();
  std::string namespace_(lease_namespace);
  auto stored = view.get<coordination::Lease>(namespace_, setup().node);
  const auto node =
      view.snapshot().get(objects::key_of(objects::View::kind_of<core::Node>(), "", setup().node));
  auto lease = node_lease(setup(), stored.value.get(), node ? node->uid : Uid(), context().wall());
  auto o = operation(stored ? Verb::update : Verb::create, namespace_, std::move(lease));
  auto planned = setup().writer.plan(setup().node, view.snapshot().node_epoch(setup().node), view,
                                     o, context().wall(), context().random().seed());
  if (!planned.ok() || !*planned)
    return (void)send_later(planned.ok() ? lease_renewal : lease_retry, RenewLease{});
  setup().writer(std::move(**planned),
                 reply_as(WriteEnded{namespace_ + "/" + setup().node}, write_timeout));
}

void RegistrarActor::on(const WriteEnded& m) {
  const bool renewed = m.status.ok() && m.value.committed();
  send_later(renewed ? next_renewal(setup(), context().now()) : lease_retry, RenewLease{});
}

void RegistrarActor::write(const objects::Operation& o, const objects::View& view,
                           NodeWritten then) {
  writing_ = true;
  auto planned = setup().writer.plan(setup().node, view.snapshot().node_epoch(setup().node), view,
                                     o, context().wall(), context().random().seed());
  if (!planned.ok()) return on(NodeWritten{.status = planned.status()});
  if (!*planned) return finish_unchanged();
  setup().writer(std::move(**planned), reply_as(std::move(then), write_timeout));
}

void RegistrarActor::on(const NodeWritten& m) {
  const bool written = m.status.ok() && m.value.committed();
  if (written && !node::has_changed(m.value)) return finish_unchanged();
  if (written && setup().record_event)
    for (const std::string& reason : m.events)
      setup().record_event(
          "", setup().node, m.uid,
          {false, reason, "Node " + setup().node + " status is now: " + reason, {}});
  writing_ = false;
  const bool again = again_;
  again_ = false;
  if (again && written) return reconcile();
  requeue_in(written ? Duration::zero() : write_retry_after);
}

// The API server's rules may make an update a no-op, so it is not retried immediately.
void RegistrarActor::finish_unchanged() {
  writing_ = false;
  const Duration delay = again_ ? write_retry_after : check_every(setup());
  again_ = false;
  requeue_in(delay);
}

}  // namespace shoal::agent
