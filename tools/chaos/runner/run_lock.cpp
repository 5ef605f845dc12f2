#include "tools/chaos/runner/run_lock.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdlib>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/api/time.hpp"
#include "tools/chaos/runner/run_control.hpp"

namespace shoal::chaos {
namespace {

constexpr const char* leases_path = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
constexpr const char* lock_path =
    "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/shoal-chaos";
constexpr Duration lock_expiry = 10s;
constexpr Duration lock_renew_gap = 1s;
constexpr Duration lock_poll_gap = 250ms;
constexpr Duration lock_patience = 30s;

struct SeenLock {
  std::string holder;
  std::string version;  // empty if there is no Lease
};

std::string json_text(const std::string& text) {
  return json::print(json::Value(text));
}

std::string renew_time() {
  return api::MicroTime::from_unix_ns(to_unix_ns(system_clock().wall())).to_string();
}

Result<SeenLock> read_lock(Connections& connections, const std::stop_token& stop) {
  const Reply reply = connections.send_any({.target = lock_path, .stop = stop});
  if (reply.status == 404) return SeenLock{};
  if (!reply.ok()) return reply.error();
  const json::Value lease = json::parse_or_null(reply.body);
  return SeenLock{json::text_at(json::at(lease, "spec"), "holderIdentity"),
                  json::text_at(json::at(lease, "metadata"), "resourceVersion")};
}

// Creates the Lease, or replaces the given version.
Reply write_lock(Connections& connections, const std::string& holder, const std::string& version) {
  const std::string body =
      fmt::format(R"({{"apiVersion":"coordination.k8s.io/v1","kind":"Lease",)"
                  R"("metadata":{{"name":"shoal-chaos","resourceVersion":{}}},)"
                  R"("spec":{{"holderIdentity":{},"leaseDurationSeconds":{},"renewTime":"{}"}}}})",
                  json_text(version), json_text(holder), lock_expiry / 1s, renew_time());
  if (version.empty()) return connections.send_any({"POST", leases_path, body});
  return connections.send_any({"PUT", lock_path, body});
}

Status lock_refusal(const Status& status) {
  if (status.code() == Code::forbidden || status.code() == Code::unauthorized)
    return {Code::forbidden, "cannot take the lock for chaos runs: " + status.message()};
  return {};
}

}  // namespace

Result<std::unique_ptr<RunLock>> RunLock::acquire(Connections& connections,
                                                  const std::string& holder,
                                                  const ProgressCallback& say,
                                                  std::stop_token interrupt,
                                                  std::function<void()> on_lost) {
  std::string first_version, failure = "the run was interrupted";
  MonoTime unchanged_since = runner_now();
  const MonoTime limit = runner_now() + lock_patience;
  do {
    const auto seen = read_lock(connections, interrupt);
    SHOAL_TRY(lock_refusal(seen.status()));
    if (!seen.ok()) {
      failure = seen.status().message();
      unchanged_since = runner_now();  // the holder may not have been able to renew it either
      continue;
    }
    if (seen->holder == holder)
      return std::make_unique<RunLock>(connections, holder, std::move(on_lost));
    if (!seen->version.empty() && first_version.empty()) {
      say("waiting to see whether the run of " + seen->holder + " is still active");
      first_version = seen->version;
      unchanged_since = runner_now();
    }
    if (!seen->version.empty() && seen->version != first_version)
      return Status(Code::conflict, "another run is active (" + seen->holder +
                                        "); wait for it, or end it with `shoal chaos stop`");
    if (!seen->version.empty() && runner_now() - unchanged_since < lock_expiry) continue;
    const Reply reply = write_lock(connections, holder, seen->version);
    if (reply.ok()) return std::make_unique<RunLock>(connections, holder, std::move(on_lost));
    SHOAL_TRY(lock_refusal(reply.error()));
    failure = reply.failure();
  } while (runner_now() < limit && sleep_unless_stopped(lock_poll_gap, interrupt));
  return Status(Code::unavailable, "cannot take the lock for chaos runs: " + failure);
}

bool RunLock::exists(Connections& connections) {
  return connections.send(Connections::server, {.target = lock_path}).ok();
}

RunLock::RunLock(Connections& connections, std::string holder, std::function<void()> on_lost)
    : connections_(connections),
      holder_(std::move(holder)),
      on_lost_(std::move(on_lost)),
      renewer_([this](std::stop_token stop) { renew_until(stop); }) {}

RunLock::~RunLock() {
  renewer_.request_stop();
  renewer_.join();
  // A renewal that is still on its way can change the version once more.
  for (int attempt = 0; attempt < 3; ++attempt) {
    const auto seen = read_lock(connections_, {});
    if (!seen.ok() || seen->holder != holder_) return;
    const std::string options =
        fmt::format(R"({{"preconditions":{{"resourceVersion":{}}}}})", json_text(seen->version));
    if (connections_.send_any({"DELETE", lock_path, options}, "", true).ok()) return;
  }
}

void RunLock::renew_until(const std::stop_token& stop) {
  while (sleep_unless_stopped(lock_renew_gap, stop)) {
    const std::string patch =
        fmt::format(R"([{{"op":"test","path":"/spec/holderIdentity","value":{}}},)"
                    R"({{"op":"add","path":"/spec/renewTime","value":"{}"}}])",
                    json_text(holder_), renew_time());
    const Reply reply = connections_.send_any(
        {"PATCH", lock_path, patch, "application/json-patch+json", 2s, stop}, "", true);
    if (reply.status / 100 != 4) continue;
    const auto seen = read_lock(connections_, stop);
    if (!seen.ok() || seen->holder == holder_) continue;
    if (on_lost_) on_lost_();
    return;
  }
}

std::string lock_holder(const std::string& run) {
  char host[256] = "";
  gethostname(host, sizeof host - 1);
  const char* user = std::getenv("USER");
  return fmt::format("{}@{}, pid {}, run {}", user ? user : "uid" + std::to_string(getuid()), host,
                     getpid(), run);
}

}  // namespace shoal::chaos
