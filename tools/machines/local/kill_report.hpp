#pragma once
// Kills an actor through the API and waits for its recovery, for `shoal kill` and `shoal ui`. The
// actor's node measures the times, so they do not depend on how often the client asks.

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "schema/base/time.hpp"
#include "tools/client/api_client.hpp"

namespace shoal::local {

using SendRequest =
    std::function<client::Reply(const std::string& method, const std::string& target)>;

// The times are those of ActorStatus.lastDeath.
struct KilledActor {
  std::string path;
  std::string kind;
  // The state in ActorStatus, or "gone" if its supervisor does not restart it, or "replaced" if its
  // owner has created a new actor with the same path.
  std::string state;
  int64_t generation_before = 0;
  int64_t generation = 0;
  std::optional<double> detect_s = {}, restart_s = {}, work_s = {};
  bool idle = false;
};

struct KillReport {
  std::string path;
  std::vector<KilledActor> actors = {};  // the first is `path`; empty if nothing was measured
  bool pending = false;    // the actor has not died yet, because it is busy with a message
  bool recovered = false;  // nothing is left to wait for
  std::optional<double> recovery_s = {};  // from the death until the last of them works again
};

// Blocks until the recovery, but at most for `wait` and the time of a request. An error means that
// the actor was not killed, or that this is unknown. If `wait` is zero, or if the user may not list
// actors, it only kills.
Result<KillReport> kill_actor(const SendRequest& send, const std::string& path, Duration wait);

std::string to_json(const KillReport& report);
std::string to_text(const KillReport& report);

// Formats seconds as "0.31 ms", "12 ms" or "1.52 s".
std::string format_seconds(double seconds);

}  // namespace shoal::local
