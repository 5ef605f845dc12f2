#include "tools/cli/controller/controller_view.hpp"

#include <fmt/format.h>

#include "schema/base/json/lookup.hpp"

namespace shoal::cli {
namespace {

constexpr std::string_view failing_subject = "failing ";

std::string primary_name(const json::Value& controller, const json::Value& entry) {
  const auto in_namespace = json::text_at(entry, "namespace");
  return fmt::format("{} {}{}",
                     json::text_at(json::at(json::at(controller, "spec"), "primary"), "kind"),
                     in_namespace.empty() ? "" : in_namespace + "/", json::text_at(entry, "name"));
}

std::map<std::string, std::string> controller_lines(const json::Value& controller) {
  using json::text_at;
  const auto& status = json::at(controller, "status");
  std::map<std::string, std::string> lines;
  if (const auto* active = status.find("active"))
    lines["active"] = fmt::format("{} is active on {}, in epoch {}", text_at(*active, "replica"),
                                  text_at(*active, "node"), json::integer_at(status, "epoch"));
  for (const auto& standby : json::list_at(status, "standbys"))
    lines["standby " + text_at(standby, "replica")] =
        fmt::format("{} is a standby on {}", text_at(standby, "replica"), text_at(standby, "node"));
  for (const auto& each : json::list_at(status, "failing"))
    lines[std::string(failing_subject) + primary_name(controller, each)] =
        fmt::format("{} fails: {}", primary_name(controller, each), text_at(each, "message"));
  for (const auto& each : json::list_at(status, "fights")) {
    const std::string manager = text_at(each, "manager");
    const auto line =
        fmt::format("{} keeps changing {} of {}", manager.empty() ? "another writer" : manager,
                    text_at(each, "field"), text_at(each, "object"));
    lines["fight " + line] = line;
  }
  for (const auto& each : json::list_at(status, "endedSessions"))
    if (text_at(each, "reason") != "Disconnected")
      lines["ended " + text_at(each, "time") + text_at(each, "replica")] =
          fmt::format("{} ended a session ({}): {}", text_at(each, "node"), text_at(each, "reason"),
                      text_at(each, "message"));
  // Failing objects and fights have lines of their own.
  const bool explained =
      !json::list_at(status, "failing").empty() || !json::list_at(status, "fights").empty();
  for (const auto& each : json::list_at(status, "conditions")) {
    const auto type = text_at(each, "type");
    if (text_at(each, "reason") == "NoReplica") continue;  // normal during each restart
    if (type == "Degraded" ? text_at(each, "status") == "True" && !explained
                           : text_at(each, "status") == "False")
      lines["condition " + type] =
          fmt::format("{}: {}", text_at(each, "reason"), text_at(each, "message"));
  }
  return lines;
}

}  // namespace

std::vector<std::string> ControllerChanges::since_last(const json::Value& controller) {
  auto lines = controller_lines(controller);
  const auto& status = json::at(controller, "status");
  const bool active = lines.contains("active");
  std::vector<std::string> changes;
  for (const auto& [subject, line] : lines) {
    if (first_ && (!active || subject.starts_with("ended "))) continue;
    if (const auto old = lines_.find(subject); old == lines_.end() || old->second != line)
      changes.push_back(line);
  }
  // An object may also leave the list because the list is full, or because nothing reconciles it.
  const bool complete = active && json::integer_at(status, "failingCount") <=
                                      std::ssize(json::list_at(status, "failing"));
  for (const auto& [subject, line] : lines_)
    if (complete && subject.starts_with(failing_subject) && !lines.contains(subject))
      changes.push_back(subject.substr(failing_subject.size()) + " no longer fails");
  lines_ = std::move(lines);
  first_ = false;
  return changes;
}

}  // namespace shoal::cli
