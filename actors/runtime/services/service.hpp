#pragma once
// A service owns sockets or threads, and an actor supervises it. The actor opens the service when
// it starts, and destroys it when it ends. An exception on a thread of the service ends the actor
// (thread.hpp). Killing the actor therefore recreates the service, with the backoff of its
// supervisor:
//
//   service("listener", "HttpListener", [=](Context&) { return open_listener(options); })
//
// An actor that also handles messages needs none of this: it keeps a Thread or an IoLoop as a
// member.

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "schema/actor/actor_spec.hpp"

namespace shoal {

class IoLoop;

// The actor dies if a loop of its service runs no job for this long. If the loop's handler never
// returns, destroying the service then hangs, and the guard restarts the process.
inline constexpr Duration loop_stall_max = 30s;

class Service {
 public:
  // Closes the sockets and joins the threads. It runs in the actor, so it must be quick.
  virtual ~Service() = default;
  // Called before the destructor if the actor is shut down, but not if it dies. May wait for open
  // requests for about a second.
  virtual void drain() {}
  virtual std::vector<std::shared_ptr<IoLoop>> loops() const { return {}; }
};

// An error fails the start of the actor. `kind` is shown by `shoal tree` and has static storage.
using OpenService = std::function<Result<std::unique_ptr<Service>>(Context&)>;
ActorSpec service(std::string id, std::string_view kind, OpenService open);

// Supervises a loop that outlives the actor, because other threads post to it at any time. When an
// incarnation dies, `reset` runs on the loop and closes its connections.
ActorSpec loop_service(std::string id, std::string_view kind, std::shared_ptr<IoLoop> loop,
                       std::function<void()> reset);

}  // namespace shoal
