#include "tools/machines/local/kill_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <thread>

#include "actors/net/http/uri.hpp"
#include "schema/base/actor_path.hpp"
#include "schema/base/backoff.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "schema/model/api/time.hpp"

namespace shoal::local {
namespace {

const std::string actors_path = "/apis/shoal.dev/v1alpha1/actors";
constexpr Duration first_pause = 2ms, pause_max = 200ms;
constexpr size_t text_rows_max = 20;

// An ActorStatus.
class Seen {
 public:
  explicit Seen(json::Value status) : status_(std::move(status)) {}
  std::string text(std::string_view key) const { return json::text_at(status_, key); }
  double number(std::string_view key) const { return json::number_at(status_, {key}); }
  std::optional<double> after_death(std::string_view key) const {
    if (json::at(status_, {"lastDeath", key}).is_null()) return std::nullopt;
    return json::number_at(status_, {"lastDeath", key});
  }
  bool idle() const { return json::is_true_at(status_, {"lastDeath", "idle"}); }
  // 0 if it has not died.
  int64_t died_us() const {
    const auto time = api::MicroTime::parse(json::text_at(status_, {"lastDeath", "time"}));
    return time.ok() && !time->is_zero() ? time->unix_us() : 0;
  }

 private:
  json::Value status_;
};
using Subtree = std::map<std::string, Seen>;

Result<Subtree> read_subtree(const SendRequest& send, const std::string& path) {
  const auto answer = send("GET", actors_path + "?under=" + http::percent_encode(path, true));
  if (!answer.ok()) return Status(Code::unavailable, answer.failure());
  SHOAL_ASSIGN(const auto list, json::parse(answer.body));
  Subtree actors;
  for (const auto& item : json::list_at(list, "items")) {
    const Seen seen(json::at(item, "status"));
    if (is_at_or_below(seen.text("path"), path)) actors.emplace(seen.text("path"), seen);
  }
  return actors;
}

// Returns nothing if the actor has not died.
std::optional<KilledActor> fate_of(const Seen& before, const Subtree& after) {
  KilledActor actor{before.text("path"), before.text("kind"), "gone",
                    static_cast<int64_t>(before.number("generation"))};
  const auto found = after.find(actor.path);
  if (found == after.end()) return actor;
  const Seen& now = found->second;
  actor.generation = static_cast<int64_t>(now.number("generation"));
  if (now.died_us() == 0 || now.died_us() == before.died_us()) {
    actor.state = "replaced";
    return now.number("ageSeconds") < before.number("ageSeconds") ? std::optional(actor)
                                                                  : std::nullopt;
  }
  actor.state = now.text("state");
  actor.detect_s = now.after_death("detectSeconds");
  actor.restart_s = now.after_death("restartSeconds");
  actor.work_s = now.after_death("workSeconds");
  actor.idle = now.idle();
  return actor;
}

// A supervisor works again only after all its children have died and started, so none is missed.
KillReport compare(const std::string& path, const Subtree& before, const Subtree& after) {
  KillReport report{path};
  const Seen& top = before.at(path);
  report.pending = !fate_of(top, after);
  if (report.pending) return report;
  report.recovered = true;
  for (const auto& [name, seen] : before) {
    const auto actor = fate_of(seen, after);
    if (!actor || (name != path && top.text("kind") != "Supervisor")) continue;
    report.actors.push_back(*actor);
    report.recovered &= actor->work_s || actor->state == "gone" || actor->state == "replaced";
    if (!actor->work_s || !report.actors.front().work_s) continue;
    const auto later_us = after.at(name).died_us() - after.at(path).died_us();
    report.recovery_s = std::max(report.recovery_s.value_or(0),
                                 static_cast<double>(later_us) / 1e6 + *actor->work_s);
  }
  if (!report.recovered) report.recovery_s.reset();
  return report;
}

std::string headline(const KillReport& report) {
  if (report.pending) return report.path + " will die when its current handler returns.";
  if (report.actors.empty()) return "Killed " + report.path + ". Its recovery was not measured.";
  const KilledActor& top = report.actors.front();
  std::string line = fmt::format("Killed {} ({})", top.path, top.kind);
  if (const size_t below = report.actors.size() - 1; below > 0)
    line += fmt::format(" and {} actor{} below it", below, below == 1 ? "" : "s");
  if (report.recovery_s) return line + ". Recovered in " + format_seconds(*report.recovery_s) + ".";
  if (top.state == "gone") return line + ". Its supervisor does not restart it.";
  if (top.state == "replaced") return line + ". A new actor has taken its place.";
  if (top.state == "degraded")
    return line + ". It has died too often, so its supervisor delays the restart.";
  return line + ". The recovery is not complete.";
}

}  // namespace

Result<KillReport> kill_actor(const SendRequest& send, const std::string& path, Duration wait) {
  const auto before = wait > 0s ? read_subtree(send, path) : Subtree();
  const bool measures = before.ok() && before->contains(path);
  const auto answer =
      send("DELETE", actors_path + "/" + http::percent_encode(actor_name(path), false));
  if (answer.status != 0 && !answer.ok())
    return Status(answer.status == 404 ? Code::not_found : Code::unavailable, answer.failure());
  KillReport report{path};
  const auto deadline = std::chrono::steady_clock::now() + wait;
  for (Duration pause = first_pause; measures;
       pause = next_backoff(first_pause, pause_max, pause)) {
    if (const auto after = read_subtree(send, path); after.ok())
      report = compare(path, *before, *after);
    if (report.recovered || std::chrono::steady_clock::now() >= deadline) break;
    std::this_thread::sleep_for(pause);
  }
  // The death of a listener closes the connection that would have carried the answer.
  if (!answer.ok() && report.actors.empty()) return answer.error();
  return report;
}

std::string to_json(const KillReport& report) {
  const auto set_time = [](json::Value& in, const char* key, std::optional<double> seconds) {
    if (seconds) in.set(key, *seconds);
  };
  json::Value out = json::Members{{"killed", report.path}, {"recovered", report.recovered}};
  set_time(out, "recoverySeconds", report.recovery_s);
  json::Array actors;
  for (const KilledActor& actor : report.actors) {
    json::Value row = json::Members{{"path", actor.path},
                                    {"kind", actor.kind},
                                    {"state", actor.state},
                                    {"generationBefore", actor.generation_before},
                                    {"generation", actor.generation},
                                    {"idle", actor.idle}};
    set_time(row, "detectSeconds", actor.detect_s);
    set_time(row, "restartSeconds", actor.restart_s);
    set_time(row, "workSeconds", actor.work_s);
    actors.push_back(std::move(row));
  }
  out.set("actors", std::move(actors));
  return json::print(out);
}

std::string to_text(const KillReport& report) {
  std::string text = headline(report) + "\n";
  if (report.actors.empty()) return text;
  const size_t rows = std::min(report.actors.size(), text_rows_max);
  const auto cell = [](std::optional<double> time) { return time ? format_seconds(*time) : "-"; };
  std::vector<TableRow> table = {{"ACTOR", "GENERATION", "DETECTED", "RESTARTED", "WORKING"}};
  for (size_t at = 0; at < rows; ++at) {
    const KilledActor& actor = report.actors[at];
    table.push_back({actor.path,
                     actor.restart_s
                         ? fmt::format("{} -> {}", actor.generation_before, actor.generation)
                         : actor.state,
                     cell(actor.detect_s), cell(actor.restart_s),
                     cell(actor.work_s) + (actor.idle ? " (idle)" : "")});
  }
  text += "\n" + format_table(table);
  if (rows < report.actors.size())
    text += fmt::format("... and {} more; -o json lists all\n", report.actors.size() - rows);
  return text;
}

std::string format_seconds(double seconds) {
  if (seconds >= 0.01 && seconds < 1) return fmt::format("{} ms", std::llround(seconds * 1e3));
  // fmt 9.1 loses the decimals of a number that it rounds up to 10.
  const auto hundredths = std::llround(seconds * (seconds < 1 ? 1e5 : 1e2));
  return fmt::format("{}.{:02} {}", hundredths / 100, hundredths % 100, seconds < 1 ? "ms" : "s");
}

}  // namespace shoal::local
