#pragma once
// The part of shoald that cooperates with shoal-guard. It records what each worker thread is doing
// in a memory page shared with the guard, updates a heartbeat, and starts a new guard if the old
// one has died. Without a guard (in a debugger, or with --no-guard) all of this does nothing.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/runtime/supervision/running_page.hpp"
#include "node/guard/watchdog/watchdog.capnp.hpp"
#include "schema/actor/actor.hpp"
#include "schema/actor/actor_spec.hpp"
#include "schema/base/status.hpp"

namespace shoal::guard {
struct Page;
}

namespace shoal::guard {

// Creates a folder and its missing parents with mode 0700.
Status make_private_directory(const std::string& path);

// True if a guard started this process.
bool under_guard();

// Replaces this process with a guard that runs the same program with the same arguments. Returns
// only if this fails. The guard keeps its files in `data_dir`/guard.
Status exec_under_guard(const std::string& data_dir, int argc, char** argv);

// Logs how the previous processes ended, and removes the guard's record of that.
void log_restarts(const std::string& data_dir);

// Tells the guard how long stopping the pods may take when the machine shuts down.
void announce_shutdown_time(Duration time);

// Starts to record which objects the threads work on (work_recorder.hpp). Without a guard, only
// exceptions are charged.
void record_work_for_guard(const std::string& fault_file);

// Returns null without a guard.
std::unique_ptr<RunningPage> open_running_page();

// Starts a loop that waits until the guard ends and then calls exec_under_guard(). If the guard
// is the main process of a systemd service, it ends this process instead.
// Call this after all signals have been blocked.
void replace_lost_guard(const std::string& data_dir, int argc, char** argv);
// Returns the actor that supervises this loop, if it was started. The loop does not depend on the
// actors, because a lost guard must be replaced even if the actors have not started yet or hang.
std::optional<ActorSpec> guard_watch(std::string id);

// Stops this process, and returns when it continues. The kernel continues it at `deadline`, a time
// of system_clock().
Status stop_process_until(MonoTime deadline);

// The actor "guard" in the node's tree. It updates the heartbeat from the actors' own scheduler.
// The guard therefore sees that messages are handled, and not only that a thread is alive.
class GuardActor final : public Actor<GuardActor, GuardMail> {
 public:
  using Actor::Actor;
  Status start() override;
  void on(const Beat&);

 private:
  guard::Page* page_ = nullptr;
};

}  // namespace shoal::guard
