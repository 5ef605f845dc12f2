#include "node/agent/registrar_actor.hpp"

#include "node/agent/resources/node_object.hpp"
#include "storage/objects/key.hpp"

namespace shoal::agent {
namespace {

constexpr Duration write_retry_after = 500ms;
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
  renew_in(Duration::zero());
  return {};
}

void RegistrarActor::on(const AgentReady& m) {
  ready_ = m.epoch;
  reconcile();
}

void RegistrarActor::on(const NodeChanged&) {
  reconcile();
}

void RegistrarActor::requeue_in(Duration delay) {
  if (timer_) context().cancel(*timer_);
  timer_ = context().later(
      delay,
      [this] {
        timer_.reset();
        reconcile();
      },
      "reconcile");
}

void RegistrarActor::reconcile() {
  if (writing_) {
    again_ = true;
    return;
  }
  if (!runtime_.images) return update_node();  // the capabilities of other runtimes never change
  writing_ = true;
  using runtime::Capabilities;
  const auto answer = reply_here<Capabilities>(capabilities_timeout, [this](auto capabilities) {
    if (capabilities.ok()) runtime_ = std::move(*capabilities);
    writing_ = false;
    // The answer may be older than the change that was reported meanwhile.
    if (std::exchange(again_, false)) return reconcile();
    update_node();
  });
  ask(setup().runtime.ref, runtime::ReadCapabilities{answer});
}

void RegistrarActor::update_node() {
  const objects::View view = setup().view();
  auto after = [this](bool written) {
    writing_ = false;
    if (std::exchange(again_, false) && written) return reconcile();
    requeue_in(written ? Duration::zero() : write_retry_after);
  };
  auto stored = view.get<core::Node>("", setup().node);
  NodeEpoch epoch = view.snapshot().node_epoch(setup().node);
  if (!stored) return write(operation(Verb::create, "", new_node(setup())), view, after);
  core::Node next = *stored;
  if (correct_labels(setup(), next))
    return write(operation(Verb::update, "", std::move(next)), view, after);
  // Reports Ready only under the epoch that the agent has taken over. After a restart, this has not
  // happened yet, and the stored condition is kept. It is not Ready if the node was declared dead.
  bool ready = runtime_.problem.empty() && (ready_ ? ready_ == epoch : is_ready(*stored));
  const auto measured = parts_->resources->report();
  const NodeReport report = measured          ? *measured
                            : setup().machine ? report_in(stored->status)
                                              : NodeReport{.images = stored->status.images};
  next.status = node_status(setup(), runtime_, stored->status, report, ready, context().wall());
  auto reported = [this, after, events = node_events(stored->status, next.status),
                   uid = stored->metadata.uid](bool written) {
    if (written && setup().record_event)
      for (const std::string& reason : events)
        setup().record_event(
            "", setup().node, uid,
            {false, reason, "Node " + setup().node + " status is now: " + reason, {}});
    after(written);
  };
  if (next.status != stored->status)
    return write(operation(Verb::update_status, "", std::move(next)), view, reported);
  requeue_in(check_every(setup()));
}

void RegistrarActor::renew_in(Duration delay) {
  (void)context().later(
      delay, [this] { renew(); }, "renew");
}

// Each renewal schedules the next one.
void RegistrarActor::renew() {
  const objects::View view = setup().view();
  std::string namespace_(lease_namespace);
  auto stored = view.get<coordination::Lease>(namespace_, setup().node);
  const auto node =
      view.snapshot().get(objects::key_of(objects::View::kind_of<core::Node>(), "", setup().node));
  auto lease = node_lease(setup(), stored.value.get(), node ? node->uid : Uid(), context().wall());
  auto o = operation(stored ? Verb::update : Verb::create, namespace_, std::move(lease));
  auto planned = setup().writer.plan(setup().node, view.snapshot().node_epoch(setup().node), view,
                                     o, context().wall(), context().random().seed());
  if (!planned.ok()) return renew_in(lease_retry);
  if (!*planned) return renew_in(lease_renewal);
  auto answer = reply_here<store::Outcome>(write_timeout, [this](Result<store::Outcome> result) {
    renew_in(result.ok() && result->committed() ? next_renewal(setup(), context().now())
                                                : lease_retry);
  });
  setup().writer(std::move(**planned), answer);
}

void RegistrarActor::write(const objects::Operation& o, const objects::View& view,
                           std::function<void(bool)> then) {
  writing_ = true;
  auto planned = setup().writer.plan(setup().node, view.snapshot().node_epoch(setup().node), view,
                                     o, context().wall(), context().random().seed());
  if (!planned.ok()) return then(false);
  // The API server's rules may make this update a no-op, so do not retry it immediately.
  const auto unchanged = [this] {
    writing_ = false;
    requeue_in(std::exchange(again_, false) ? write_retry_after : check_every(setup()));
  };
  if (!*planned) return unchanged();
  auto answer = reply_here<store::Outcome>(write_timeout, [then, unchanged](auto result) {
    const bool committed = result.ok() && result->committed();
    if (committed && !node::has_changed(result)) return unchanged();
    then(committed);
  });
  setup().writer(std::move(**planned), answer);
}

}  // namespace shoal::agent
