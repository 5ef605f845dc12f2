// Carries out the section `actors` of a scenario.

#include "tools/sdk/tester/scripted_actors.hpp"

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/sdk/tester/session.hpp"

namespace shoal::tester {

using Outside = scenario::ActorRule::Outside;

void ScriptedActors::handle(const external::ToProgram& message, MonoTime now) {
  if (const auto* start = std::get_if<external::StartActor>(&message)) {
    if (scenario::runs_actors(scenario_, start->type)) return;
    played_types_.insert(start->type);
    running_[start->id] = {.path = start->path, .type = start->type};
    configure(running_[start->id], start->config, start->config_number, now);
  } else if (const auto* change = std::get_if<external::ConfigureActor>(&message)) {
    if (const auto actor = running_.find(change->id); actor != running_.end())
      configure(actor->second, change->config, change->config_number, now);
  } else if (const auto* stop = std::get_if<external::StopActor>(&message)) {
    if (running_.contains(stop->id))
      story_.push_back({"actor", running_[stop->id].path + " is stopped"});
    running_.erase(stop->id);
    stopped_.push_back(stop->id);
  } else if (changes_leadership(message)) {
    running_.clear();
  }
}

void ScriptedActors::configure(Running& actor, const std::string& config, uint64_t number,
                               MonoTime now) {
  actor.config = json::parse_or_null(config);
  actor.config_number = number;
  actor.due = now + actor_delay;

  const auto* rule = scenario::rule_for(scenario_, actor.type, actor.config);
  const Outside outside = rule ? rule->outside : Outside::unknown;
  if (outside == Outside::unknown) unexplained_types_.insert(actor.type);
  if (outside == Outside::creates) outside_work_.insert(actor.path);

  const char* effect = outside == Outside::creates ? ", and creates something outside" : "";
  story_.push_back({"actor", actor.path + " runs with the config " + shortened(config) + effect});
}

void ScriptedActors::remove_work(const std::string& path) {
  story_.push_back({"actor", path + " has cleaned up outside"});
  if (outside_work_.contains(path)) {
    outside_work_.erase(path);
    return;
  }

  // An actor that has created nothing cleans up after all actors of its object.
  const std::string object = path.substr(0, path.rfind('/') + 1);
  std::erase_if(outside_work_, [&](const std::string& work) { return work.starts_with(object); });
}

json::Value ScriptedActors::act(const Running& actor) {
  const auto* rule = scenario::rule_for(scenario_, actor.type, actor.config);
  if (rule && rule->outside == Outside::removes) remove_work(actor.path);

  const auto set = reports_.find(actor.path);
  if (set != reports_.end() && set->second.config == actor.config) return set->second.report;
  return rule ? scenario::report_of(*rule, actor.config) : json::Value();
}

std::optional<external::FromProgram> ScriptedActors::take_message(MonoTime now) {
  if (!stopped_.empty()) {
    const external::ActorEnded ended{.id = stopped_.back()};
    stopped_.pop_back();
    return ended;
  }

  for (auto& [id, actor] : running_) {
    if (!actor.due || *actor.due > now) continue;
    actor.due.reset();
    const json::Value report = act(actor);
    if (report.is_null()) continue;
    story_.push_back({"actor", actor.path + " reports " + shortened(json::print(report))});
    return external::ActorReport{id, actor.config_number, json::print(report)};
  }
  return std::nullopt;
}

bool ScriptedActors::set_report(const std::string& path, const json::Value& report, MonoTime now) {
  for (auto& [id, actor] : running_) {
    if (actor.path != path) continue;
    reports_[path] = {actor.config, report};
    actor.due = now;
    return true;
  }
  return false;
}

std::string ScriptedActors::without_rule() const {
  for (const auto& [id, actor] : running_)
    if (!scenario::rule_for(scenario_, actor.type, actor.config))
      return "the actor " + actor.path + " (type " + actor.type + ", config " +
             shortened(json::print(actor.config)) + ")";
  return "";
}

}  // namespace shoal::tester
