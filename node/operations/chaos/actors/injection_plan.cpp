#include "node/operations/chaos/actors/injection_plan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "schema/base/invariant.hpp"

namespace shoal::chaos {
namespace {

struct EffectRow {
  std::string_view type;
  Effect effect;
  const char* verb = "";     // for the summary
  const char* counter = "";  // of the affected messages
};
constexpr EffectRow effects[] = {
    {"KillActor", Effect::kill},
    {"CrashProcess", Effect::crash},
    {"SpinActor", Effect::spin},
    {"DropMessages", Effect::drop, "dropped", "droppedMessages"},
    {"DelayMessages", Effect::delay, "delayed", "delayedMessages"},
    {"SuspendActor", Effect::suspend, "held up", "waitingMessages"},
    {"SlowActor", Effect::slow, "slowed", "slowedMessages"},
    {"DuplicateMessages", Effect::duplicate, "duplicated", "duplicatedMessages"},
};

struct MessageRow {
  std::string_view type;
  Loss loss;
  bool idempotent;
};
// Any other type is redelivered and not idempotent: a mailbox is reliable, and actors rely on that.
constexpr MessageRow messages[] = {
    {"PeerMessage", Loss::silent, true},   {"Submit", Loss::silent, true},
    {"ReadIndex", Loss::unanswered, true}, {"GetStatus", Loss::unanswered, true},
    {"Reconcile", Loss::unanswered, true}, {"Propose", Loss::unanswered, false},
    {"Changed", Loss::merged, true},       {"SourcesChanged", Loss::merged, true},
    {"Outcomes", Loss::redelivered, true}, {"LeaderChanged", Loss::redelivered, true},
};

MessageRow message_row(std::string_view type) {
  const auto found = std::ranges::find(messages, type, &MessageRow::type);
  return found != std::end(messages) ? *found : MessageRow{type, Loss::redelivered, false};
}

Effect effect_of(const live::FaultSpec& spec) {
  const auto found = std::ranges::find(effects, spec.type, &EffectRow::type);
  SHOAL_INVARIANT(found != std::end(effects), "each type of this family has an effect");
  return found->effect;
}

Status refuse_duplicates(const std::string& type) {
  std::vector<std::string_view> allowed;
  for (const auto& row : messages)
    if (row.idempotent) allowed.push_back(row.type);
  return refuse_field("spec.message",
                      fmt::format("no sender repeats {}, so its receiver need not tolerate a "
                                  "duplicate; these types can be duplicated: {}",
                                  type, fmt::join(allowed, ", ")));
}

std::string in_ms(Duration time) {
  return fmt::format("{}.{} ms", time / 1ms, time / 100us % 10);
}

std::string count_of(int64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

// The types that did arrive reveal that the actor gets other ones.
std::string missing(std::string_view type, const InjectionReport& report) {
  if (report.seen.empty()) return "no message has arrived";
  return fmt::format("no {} has arrived, only {}", type, fmt::join(report.seen, ", "));
}

std::string why_untriggered(const InjectionSpec& spec, const InjectionReport& report) {
  if (!spec.handling.empty()) return missing(spec.handling, report);
  if (spec.before_write == 0) return spec.path + " is not running";
  return fmt::format("saw {} of {} writes", report.writes, spec.before_write);
}

void add_recovery(Evidence& evidence, const Recovery& recovery) {
  auto& counters = evidence.counters;
  if (recovery.noticed) counters["detectMicros"] = *recovery.noticed / 1us;
  if (recovery.started) counters["restartMicros"] = *recovery.started / 1us;
  if (!recovery.working) {
    evidence.summary += recovery.started ? "; started again, not working yet" : "; not back yet";
    return;
  }
  counters["workMicros"] = *recovery.working / 1us;
  counters["idle"] = recovery.idle;
  evidence.summary += fmt::format("; {} again after {}", recovery.idle ? "ready" : "working",
                                  in_ms(*recovery.working));
  evidence.completed = true;
}

void describe_kill(Evidence& evidence, const InjectionReport& report) {
  const std::string& actor = report.trigger->actor;
  evidence.summary = actor + " has not died yet";
  if (!report.recovery) return;
  evidence.effective = true;
  evidence.counters["killedActors"] = static_cast<int64_t>(report.deaths);
  evidence.counters["generationBefore"] = static_cast<int64_t>(report.recovery->generation);
  if (report.generation != 0)
    evidence.counters["generationAfter"] = static_cast<int64_t>(report.generation);
  evidence.summary = "killed " + actor;
  if (report.deaths > 1)
    evidence.summary +=
        " and " + count_of(static_cast<int64_t>(report.deaths) - 1, "actor") + " below it";
  add_recovery(evidence, *report.recovery);
}

void describe_spin(Evidence& evidence, const InjectionReport& report) {
  evidence.effective = true;
  evidence.counters["spinMillis"] = report.spun / 1ms;
  evidence.summary = fmt::format("{} spun for {} ms", report.trigger->actor, report.spun / 1ms);
}

void describe_messages(Evidence& evidence, const InjectionSpec& spec,
                       const InjectionReport& report) {
  const EffectRow& row = *std::ranges::find(effects, spec.effect, &EffectRow::effect);
  const int64_t total = evidence.counters[row.counter] +=
      static_cast<int64_t>(spec.effect == Effect::suspend ? report.waiting : report.affected);
  evidence.effective = total > 0;
  const std::string noun = spec.message.empty() ? "message" : spec.message + " message";
  evidence.summary = fmt::format("{} {}", row.verb, count_of(total, noun));
  if (total == 0 && !report.seen.contains(spec.message)) evidence.summary = missing(noun, report);
  if (report.redelivered == 0) return;
  evidence.counters["redeliveredMessages"] += static_cast<int64_t>(report.redelivered);
  evidence.summary += fmt::format(", and delivered {} of them late", report.redelivered);
}

}  // namespace

Status check_actor_fault(const live::FaultSpec& spec, const ActorView* target) {
  if (!target)
    return refuse_field("spec.actor", "there is no actor " + spec.actor + "; see shoal tree");
  if (target->parent.empty())
    return refuse_field("spec.actor",
                        "the root of a node cannot be a target; name an actor below "
                        "it, or use KillProcess");
  const Effect effect = effect_of(spec);
  if (spec.moment && spec.moment->beforeWrite != 0 && !happens_once(effect))
    return refuse_field("spec.moment.beforeWrite",
                        "only KillActor, CrashProcess and SpinActor can interrupt a handler");
  if (effect == Effect::duplicate && !message_row(spec.message).idempotent)
    return refuse_duplicates(spec.message);
  return {};
}

bool happens_once(Effect effect) {
  return effect == Effect::kill || effect == Effect::crash || effect == Effect::spin;
}

InjectionSpec plan_injection(const ActiveFault& fault, bool of_supervisor) {
  const live::FaultSpec& spec = fault.spec;
  InjectionSpec plan{fault.name, effect_of(spec), spec.actor};
  plan.below = of_supervisor && (spec.moment || !happens_once(plan.effect));
  if (spec.moment) {
    plan.handling = spec.moment->handling;
    plan.before_write = static_cast<uint32_t>(spec.moment->beforeWrite);
  }
  plan.message = spec.message;
  plan.percent = static_cast<uint32_t>(spec.percent.value_or(100));
  plan.loss = message_row(spec.message).loss;
  plan.delay = Duration(spec.delay.ns());
  plan.ends = fault.ends;
  return plan;
}

Evidence evidence_of(const InjectionSpec& spec, const InjectionReport& report,
                     const Evidence& earlier) {
  Evidence evidence = earlier;
  if (!report.trigger) {
    evidence.summary = why_untriggered(spec, report);
    return evidence;
  }
  if (!evidence.triggered) evidence.triggered = report.trigger->at;
  if (spec.effect == Effect::kill)
    describe_kill(evidence, report);
  else if (spec.effect == Effect::spin)
    describe_spin(evidence, report);
  else if (spec.effect == Effect::crash)
    evidence.summary = "shoald has not ended";
  else
    describe_messages(evidence, spec, report);
  return evidence;
}

Evidence evidence_after_restart(Effect effect, const Trigger& trigger, const ActorView* actor,
                                const Evidence& earlier) {
  Evidence evidence = earlier;
  evidence.triggered = trigger.at;
  evidence.effective = true;
  if (effect != Effect::crash) {
    evidence.completed = true;
    evidence.summary = effect == Effect::spin
                           ? trigger.actor + " spun until shoald was restarted"
                           : "killed " + trigger.actor + "; shoald was restarted afterwards";
    return evidence;
  }
  evidence.summary = "crashed shoald in " + trigger.actor;
  if (!trigger.message.empty()) evidence.summary += " while it handled " + trigger.message;
  Recovery recovery;
  if (actor && actor->started_at) recovery.started = *actor->started_at - trigger.at;
  if (actor && actor->working_at) recovery.working = *actor->working_at - trigger.at;
  recovery.idle = actor && actor->handled == 0;
  add_recovery(evidence, recovery);
  return evidence;
}

}  // namespace shoal::chaos
