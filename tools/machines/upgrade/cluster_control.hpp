#pragma once
// ClusterControl reads and changes a cluster whose nodes are being restarted. Its functions block.
// Tests replace it with a fake, which also simulates time.

#include <functional>
#include <memory>

#include "schema/base/time.hpp"
#include "tools/machines/upgrade/cluster_state.hpp"

namespace shoal::link {
class ClientLink;
}

namespace shoal::upgrade {

class ClusterControl {
 public:
  virtual ~ClusterControl() = default;
  virtual Result<std::string> id() = 0;
  virtual Result<ClusterState> state();  // uses send()
  // A PATCH is a strategic merge patch. Returns the answer.
  virtual Result<json::Value> send(const std::string& method, const std::string& target,
                                   const std::string& body = "") = 0;
  // These succeed if there is nothing to do.
  virtual Status hold_level(bool held) = 0;
  // `asked` is the node that gets the request; empty: any.
  virtual Status remove_member(const std::string& name, bool running, const std::string& asked) = 0;

  virtual MonoTime now() = 0;
  virtual void pause() = 0;                          // between two polls
  virtual void report(const std::string& line) = 0;  // progress, for the user

  // Calls `attempt` until it succeeds, returns `gone`, or time runs out. Returns its last result.
  Status poll(Duration timeout, const std::function<Status()>& attempt);
};

struct ClusterConnections {
  std::function<Result<std::string>(std::string method, std::string target,
                                    const std::string& body)>
      send;
  std::function<Result<std::unique_ptr<link::ClientLink>>(const std::string& node)>
      open_link;  // "": any
  std::function<void(const std::string&)> report;
};
// Its requests are repeated for a while if the cluster is unavailable.
std::unique_ptr<ClusterControl> control_through(ClusterConnections connections);

// Holds the feature level, or lets it rise.
Status set_level_hold(link::ClientLink& link, bool held);

inline std::string node_path(const std::string& name) {
  return "/api/v1/nodes/" + name;
}

}  // namespace shoal::upgrade
