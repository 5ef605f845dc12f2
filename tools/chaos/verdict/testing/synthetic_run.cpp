#include "tools/chaos/verdict/testing/synthetic_run.hpp"

#include "schema/base/random.hpp"

namespace shoal::chaos {
namespace {

// A store that carries out each call at one moment between its request and its answer.
class SyntheticStore {
 public:
  SyntheticStore(Run& run, uint64_t seed) : run_(run), random_(seed) {}

  void call_at(Duration now) {
    ++calls_;
    Call call{.id = calls_, .client = calls_ % 4, .node = "n" + std::to_string(calls_ % 3 + 1)};
    call.asked = now - 1us * static_cast<int64_t>(random_.below(4000));
    call.answered = now + 1us * static_cast<int64_t>(random_.below(4000));
    call.request = request(call.id);

    // One call in 40 is lost before it takes effect, and one loses its answer.
    const uint64_t luck = random_.below(40);
    const bool request_is_lost = luck == 0;
    const bool answer_is_lost = luck == 1;
    if (!request_is_lost) call.answer = carry_out(call.request, now);
    if (answer_is_lost) call.answer = {};
    run_.calls.push_back(call);
  }
  Revision revision() const { return revision_; }

 private:
  ApiRequest request(uint64_t id) {
    ApiRequest request;
    request.verb = static_cast<ApiVerb>(random_.below(6));  // any but deletecollection
    if (request.verb == ApiVerb::list) return request;
    request.name = "k" + std::to_string(random_.below(3));
    if (request.verb == ApiVerb::get) return request;
    if (request.verb == ApiVerb::update || request.verb == ApiVerb::remove) {
      const auto& object = objects_[request.name];
      request.expected = object && random_.below(3) ? object->revision : Revision{1};
    }
    if (request.verb == ApiVerb::remove) return request;
    request.color = random_.below(2) ? "red" : "blue";
    request.data[writer_field] = std::to_string(id);
    return request;
  }

  ApiAnswer carry_out(const ApiRequest& request, Duration now) {
    if (request.verb == ApiVerb::list) {
      ApiAnswer answer{.status = 200, .revision = revision_};
      for (const auto& [name, object] : objects_)
        if (object) answer.items.push_back(*object);
      return answer;
    }
    auto& object = objects_[request.name];
    ApiEffect effect = effect_of(request, object, NamespaceState::active);
    if (effect.writes) {
      revision_.value += 1 + random_.below(3);  // other objects change too
      ApiObject changed = effect.after.value_or(object.value_or(ApiObject{}));
      changed.revision = revision_;
      if (!object) changed.uid = "uid-" + std::to_string(revision_.value);
      run_.history.changes.push_back({!effect.after, changed});

      const char* type = effect.after ? "MODIFIED" : "DELETED";
      if (!object) type = "ADDED";
      for (WatchRecord& watch : run_.watches)
        watch.steps.push_back({WatchStepKind::event, now + 1ms, "n2", {type, changed}});
      if (effect.after) effect.after = changed;
      object = effect.after;
    }
    return {effect.status, effect.reason, effect.after};
  }

  Run& run_;
  Random random_;
  uint64_t calls_ = 0;                                       // also the ID of the last call
  Revision revision_{10};                                    // of the last write
  std::map<std::string, std::optional<ApiObject>> objects_;  // by name; empty if it does not exist
};

}  // namespace

Run synthetic_run(Duration length, Duration pace, uint64_t seed) {
  Run run{.name = "all", .cluster = "local", .version = "1.0", .seed = seed};
  run.started = wall_from_unix_ns(1'798'308'000'000'000'000);
  run.planned = run.elapsed = length;
  run.end = RunEnd::completed;
  run.nodes = {{"n1"}, {"n2"}, {"n3"}};
  run.deaths.nodes = run.nodes.size();
  run.watches = {{"watch 1"}, {"watch 2"}};

  SyntheticStore store(run, seed);
  const Revision first = store.revision();
  for (WatchRecord& watch : run.watches)
    watch.steps.push_back({WatchStepKind::listed, 0s, "n2", {"", {.revision = first}}});
  for (Duration now = 10ms; now < length - 10ms; now += pace) store.call_at(now);
  run.history.namespace_ = "chaos";
  run.history.spans = {{first, {}, store.revision()}};
  run.history.complete_at = length;

  run.probes = {{.name = "Service web", .built_in = true}};
  for (Duration now{0}; now < length; now += 250ms) {
    Sample sample{.asked = now,
                  .answered = now + 5ms,
                  .current = true,
                  .leader = "n1",
                  .term = 2,
                  .work_done = run.samples.size() / 2};
    for (const RunNode& node : run.nodes)
      sample.nodes.push_back({.name = node.name, .health = "Healthy", .serves = true, .shards = 9});
    run.samples.push_back(std::move(sample));
    run.probes[0].results.push_back(
        {.asked = now, .answered = now + 2ms, .ok = true, .node = "n1"});
  }
  run.convergences = {{.began = length - 200ms, .ended = length, .checks = 5}};
  return run;
}

FaultRecord& add_fault(Run& run, std::string type, std::string node, Duration from, Duration to) {
  FaultRecord fault{"fault-" + std::to_string(run.faults.size() + 1), type, node};
  fault.began = fault.requested = from;
  fault.duration = to - from;
  fault.ended = to;
  fault.ended_by = node;
  fault.had_effect = true;
  return run.faults.emplace_back(std::move(fault));
}

void change_node(Run& run, const std::string& node, Duration from, Duration to,
                 const std::function<void(NodeState&)>& change) {
  for (Sample& sample : run.samples)
    for (NodeState& state : sample.nodes)
      if (state.name == node && sample.asked >= from && sample.asked < to) change(state);
}

void mark_dead(NodeState& state) {
  state = {.name = state.name, .responds = state.responds, .health = "Dead", .ready = false};
}

void fail_attempts(ProbeRecord& probe, Duration from, Duration to) {
  for (ProbeResult& result : probe.results) {
    if (result.asked < from || result.asked >= to) continue;
    result.ok = false;
    result.error = "connection refused";
  }
}

}  // namespace shoal::chaos
