#include "actors/controllers/runner/loop_detector.hpp"

#include <xxhash.h>

#include <algorithm>

#include "actors/controllers/framework/ownership.hpp"
#include "schema/base/backoff.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"

namespace shoal::controllers {
namespace {

constexpr size_t remembered_decisions_max = 512;
constexpr int owner_depth_max = 3;
constexpr Duration undecidable_rest_step = 20ms;

uint64_t chained_hash(std::string_view text, uint64_t seed = 0) {
  return XXH3_64bits_withSeed(text.data(), text.size(), seed);
}

uint64_t hash_without_time(const external::Decision& decision, WallTime now) {
  const std::string second = api::Time::from_unix_ns(to_unix_ns(now)).to_string();
  const std::string minute = second.substr(0, second.rfind(':'));
  uint64_t hash = 0;
  const auto add = [&](std::string_view text) {
    for (size_t at = text.find(minute); at != text.npos; at = text.find(minute)) {
      hash = chained_hash(text.substr(0, at), hash);
      text.remove_prefix(
          std::min(text.find_first_not_of("0123456789:.", at + minute.size()), text.size()));
    }
    hash = chained_hash(text, hash);
  };
  const auto add_units = [&](const std::vector<external::Unit>& units) {
    for (const auto& unit : units)
      for (const auto& operation : unit.operations) add(operation.object);
  };
  if (const auto* plan = std::get_if<external::Plan>(&decision.outcome)) add_units(plan->units);
  if (const auto* desired = std::get_if<external::Desired>(&decision.outcome)) {
    for (const auto& child : desired->children) add(child);
    add(desired->status);
    add_units(desired->units);
  }
  for (const auto& actor : decision.actors) add(actor.name + actor.config);
  return hash;
}

void add_writes(const decision::Decided& decided, const store::Snapshot& before, LoopStep& step) {
  using Verb = objects::Operation::Verb;
  bool creates = false, deletes = false;
  for (const auto& unit : decided.plan.units)
    for (const auto& operation : unit.operations) {
      creates |= operation.verb == Verb::create;
      deletes |= operation.verb == Verb::remove;
      if (operation.kind->has_status && operation.verb != Verb::update_status)
        step.written_specs.push_back(
            chained_hash(objects::key_of(*operation.kind, operation.namespace_, operation.name)));
    }
  step.adds_children = creates && !deletes;
  for (const auto& proposal : decided.admitted.proposals)
    for (const auto& write : proposal.transaction.writes) {
      step.written.push_back(chained_hash(write.key));
      const auto old = before.get(write.key);
      if (old && (!step.oldest_changed || old->revision < step.oldest_changed))
        step.oldest_changed = old->revision;
    }
  std::ranges::sort(step.written);
  std::ranges::sort(step.written_specs);
}

// Whether one of `owners` controls the object, directly or through others.
bool descends_from(const objects::View& view, std::string key,
                   const std::vector<uint64_t>& owners) {
  for (int depth = 0; depth < owner_depth_max && !owners.empty(); ++depth) {
    const auto kind = kind_of_key(view, key);
    const auto parts = objects::split_key(key);
    const auto object = view.get(*kind, parts.namespace_, parts.name);
    const auto* owner = object ? controller_of(objects::metadata_of(*kind, *object)) : nullptr;
    const auto owner_kind = owner ? kind_of_owner(view, *owner) : nullptr;
    if (!owner_kind) return false;
    key = objects::key_of(*owner_kind, parts.namespace_, owner->name);
    if (std::ranges::binary_search(owners, chained_hash(key))) return true;
  }
  return false;
}

}  // namespace

LoopStep loop_step_of(const decision::Reader& reader, const std::string& primary_key,
                      const ProgramTask& task, const external::Decision& sent,
                      const decision::Decided& decided, WallTime now) {
  LoopStep step{reader.view().revision()};
  if (decided.admitted.proposals.empty() && sent.actors.empty() && task.actors.empty()) return step;
  const store::Snapshot& snapshot = reader.view().snapshot();
  add_writes(decided, snapshot, step);
  for (const auto& [key, has_owner] : reader.returned())
    if (const auto object = snapshot.get(key))
      step.inputs.push_back({chained_hash(key), object->revision,
                             has_owner && key != primary_key &&
                                 descends_from(reader.view(), key, step.written_specs)});
  for (const auto& actor : task.actors)
    step.actor_states = chained_hash(actor.report + actor.failure, step.actor_states);
  // A plan that creates objects one by one with generateName is the same each time, but sees more.
  step.decision = hash_without_time(sent, now) + step.inputs.size();
  // Unlike children, the objects that units create have no bound.
  const auto* desired = std::get_if<external::Desired>(&sent.outcome);
  step.adds_children &= desired && desired->units.empty();
  return step;
}

// Leaves out the writes of the last step, and the likely reactions to them: a new spec of a
// Deployment changes its status and its pods, and a new config the report of an actor.
uint64_t LoopDetector::Chain::hash_foreign_inputs(const LoopStep& step) const {
  uint64_t hash = changed_actors ? 0 : step.actor_states;
  for (const LoopInput& input : step.inputs) {
    const bool is_own =
        input.revision <= written && std::ranges::binary_search(last.written, input.key);
    const bool may_react =
        input.controlled || std::ranges::binary_search(last.written_specs, input.key);
    if (!is_own && !may_react)
      hash += XXH3_64bits_withSeed(&input.key, sizeof input.key, input.revision.value);
  }
  return hash;
}

Loop LoopDetector::note(const ObjectName& name, const LoopStep& step, Revision written,
                        bool changed_actors) {
  Chain& chain = chains_[name];
  if (!chain.began || chain.hash_foreign_inputs(step) != chain.foreign_inputs)
    chain = {step.revision};
  chain.last = {.written = step.written, .written_specs = step.written_specs};
  chain.written = written;
  chain.changed_actors = changed_actors;
  chain.foreign_inputs = chain.hash_foreign_inputs(step);

  if (chain.decisions.size() == remembered_decisions_max) chain.decisions.clear();
  const bool is_new = chain.decisions.insert(step.decision).second;
  const bool changes_older = step.oldest_changed && step.oldest_changed <= chain.began;
  if (!changes_older && !is_new) ++chain.repeats;
  if (!changes_older && is_new && !step.adds_children) ++chain.undecidable;

  if (chain.repeats > repeats_max_)
    return {exponential_backoff(1s, loop_rest_max, chain.repeats - repeats_max_),
            "the writes for this object cause its next reconcile, which repeats an earlier "
            "decision or changes only the time, so it is reconciled less often"};
  const int64_t excess =
      int64_t{chain.undecidable} - int64_t(undecidable_per_repeat * repeats_max_);
  if (excess <= 0) return {};
  return {std::min(excess * undecidable_rest_step, loop_rest_max),
          "hundreds of reconciles in a row have reacted only to their own writes, so this object "
          "is reconciled less often; look for a counter, a clock or a random value"};
}

}  // namespace shoal::controllers
