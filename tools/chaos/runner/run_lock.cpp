// Takes, renews and deletes the Lease of a run.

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
constexpr Duration lock_patience = 30s;  // for taking the lock
constexpr int lock_deletion_attempts_max = 3;

struct SeenLock {
  std::string holder;
  std::string version;  // the resourceVersion; empty if there is no Lease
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
  return SeenLock{.holder = json::text_at(lease, {"spec", "holderIdentity"}),
                  .version = json::text_at(lease, {"metadata", "resourceVersion"})};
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

// Returns an error only if the user lacks a permission, because a retry cannot help then.
Status lock_refusal(const Status& status) {
  if (status.code() == Code::forbidden || status.code() == Code::unauthorized)
    return {Code::forbidden, "cannot take the lock for chaos runs: " + status.message()};
  return {};
}

// Returns when the Lease names `holder`.
Status take_lease(Connections& connections, const std::string& holder, const ProgressCallback& say,
                  const std::stop_token& interrupt) {
  const MonoTime limit = runner_now() + lock_patience;
  std::string others_version;  // the first version of another holder's Lease that was seen
  MonoTime unchanged_since = runner_now();
  std::string failure = "the run was interrupted";

  do {
    const auto seen = read_lock(connections, interrupt);
    SHOAL_TRY(lock_refusal(seen.status()));
    if (!seen.ok()) {
      failure = seen.status().message();
      unchanged_since = runner_now();  // the holder may not have been able to renew it either
      continue;
    }
    if (seen->holder == holder) return {};  // an earlier write has succeeded without an answer

    const bool held_by_other = !seen->version.empty();
    if (held_by_other && others_version.empty()) {
      say("waiting to see whether the run of " + seen->holder + " is still active");
      others_version = seen->version;
      unchanged_since = runner_now();
    }
    if (held_by_other && seen->version != others_version)
      return Status(Code::conflict, "another run is active (" + seen->holder +
                                        "); wait for it, or end it with `shoal chaos stop`");
    if (held_by_other && runner_now() - unchanged_since < lock_expiry) continue;

    const Reply reply = write_lock(connections, holder, seen->version);
    if (reply.ok()) return {};
    SHOAL_TRY(lock_refusal(reply.error()));
    failure = reply.failure();
  } while (runner_now() < limit && sleep_unless_stopped(lock_poll_gap, interrupt));
  return Status(Code::unavailable, "cannot take the lock for chaos runs: " + failure);
}

}  // namespace

Result<std::unique_ptr<RunLock>> RunLock::acquire(Connections& connections,
                                                  const std::string& holder,
                                                  const ProgressCallback& say,
                                                  std::stop_token interrupt,
                                                  std::function<void()> on_lost) {
  SHOAL_TRY(take_lease(connections, holder, say, interrupt));
  return std::make_unique<RunLock>(connections, holder, std::move(on_lost));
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
  for (int attempt = 0; attempt < lock_deletion_attempts_max; ++attempt) {
    const auto seen = read_lock(connections_, /*stop=*/{});
    if (!seen.ok() || seen->holder != holder_) return;
    const std::string options =
        fmt::format(R"({{"preconditions":{{"resourceVersion":{}}}}})", json_text(seen->version));
    const Request request{.method = "DELETE", .target = lock_path, .body = options};
    const Reply reply = connections_.send_any(request, /*preferred=*/"", /*idempotent=*/true);
    if (reply.ok()) return;
  }
}

void RunLock::renew_until(const std::stop_token& stop) {
  while (sleep_unless_stopped(lock_renew_gap, stop)) {
    const std::string patch =
        fmt::format(R"([{{"op":"test","path":"/spec/holderIdentity","value":{}}},)"
                    R"({{"op":"add","path":"/spec/renewTime","value":"{}"}}])",
                    json_text(holder_), renew_time());
    const Request request{.method = "PATCH",
                          .target = lock_path,
                          .body = patch,
                          .content_type = "application/json-patch+json",
                          .stop = stop};
    const Reply reply = connections_.send_any(request, /*preferred=*/"", /*idempotent=*/true);
    if (reply.status / 100 != 4) continue;

    // The API has refused the renewal. The lock is lost only if a read confirms that.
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
