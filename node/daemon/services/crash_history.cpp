#include "node/daemon/services/crash_history.hpp"

#include <iomanip>
#include <map>
#include <sstream>

#include "node/daemon/services/exits.hpp"

namespace shoal::daemon {
namespace {

constexpr size_t crashes_kept = 16;
constexpr size_t crash_text_bytes_max = 200;
// A supervisor takes its children with it, and there may be thousands of them.
constexpr Duration children_follow_within = 5s;

std::map<std::string, std::string> logfmt_fields(std::string_view line) {
  std::map<std::string, std::string> fields;
  std::istringstream in{std::string(line)};
  for (std::string key; std::getline(in >> std::ws, key, '=');) in >> std::quoted(fields[key]);
  return fields;
}

std::string short_ascii(const std::string& text) {
  std::string part = text.substr(0, crash_text_bytes_max);
  std::erase_if(part, [](unsigned char c) { return c > '~'; });
  return part;
}

}  // namespace

CrashHistory::CrashHistory(RecordEvent record_event)
    : record_event_(std::move(record_event)),
      listener_([this](std::string_view line) { read(line); }, LogLevel::warning) {}

// Tenants may be able to read the Events, so these name neither an actor's path nor its error.
void CrashHistory::read(std::string_view line) {
  auto fields = logfmt_fields(line);
  const std::string &event = fields["event"], &reason = fields["reason"];
  const std::string advice = "; see " + event + " in the log of the node";
  const auto add_process = [&](const std::string& name, const std::string& how) {
    add(name, how);
    record_event_("ProcessCrashed", name + " has ended (" + how + ")" + advice);
  };
  if (event == "actor_died") {
    add(fields["actor"], reason);
    if (!reason.starts_with("killed"))
      record_event_("ActorCrashed", "An actor (" + fields["kind"] + ") has crashed" + advice);
  } else if (event == "child_died") {
    add_process(fields["child"], reason);
  } else if (event == "ceph_daemon_ended") {
    add_process(fields["daemon"], "unknown cause");
  } else if (event == "runtime_ended") {
    add_process("containerd", "unknown cause");
  } else if (event == "process_restarted") {
    if (reason == "guard")
      add_process("guard", "unknown cause");
    else if (reason != "exit")
      add_process("shoald", fields["signal"].empty() ? reason : fields["signal"]);
    else if (fields["exit_code"] != std::to_string(code_role_changed))
      add_process("shoald", "exit code " + fields["exit_code"]);
  }
}

void CrashHistory::add(const std::string& name, const std::string& reason) {
  const MonoTime now = system_clock().mono();
  const Lock lock(mutex_);
  for (const auto& [at, earlier] : newest_)
    if (reason == "killed" && name.starts_with(earlier.name + "/") &&
        now - at < children_follow_within)
      return;
  if (newest_.size() == crashes_kept) newest_.erase(newest_.begin());
  newest_.emplace_back(now, cluster::CrashRow{++count_, short_ascii(name), short_ascii(reason)});
}

void CrashHistory::describe(cluster::NodeStatus& status) const {
  const Lock lock(mutex_);
  status.started_at = started_;
  for (const auto& [at, crash] : newest_) status.crashes.push_back(crash);
}

}  // namespace shoal::daemon
