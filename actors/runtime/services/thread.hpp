#pragma once
// Thread is the only way to start a thread in shoald. A thread belongs to an actor, by default the
// one that starts it (current_actor()). An exception on the thread ends that actor, whose
// supervisor then builds it anew. Threads that the thread starts belong to the same actor.

#include <functional>
#include <string>
#include <thread>

#include "schema/actor/context.hpp"
#include "schema/base/status.hpp"

namespace shoal {

// Runs `action`. If it throws an exception, this logs it and returns it as an error. Use it where
// the damage has a known limit, such as one connection.
Status run_contained(const std::function<void()>& action);
// The same, but an exception also ends the current actor. Returns false then.
bool run_supervised(const std::function<void()>& action);

// Sets the name that `top` and debuggers show. The kernel keeps 15 characters.
void name_this_thread(const std::string& name);

class Thread {
 public:
  Thread() = default;
  Thread(std::string name, std::function<void()> body, Reentry owner = current_actor());
  Thread(Thread&&) = default;
  Thread& operator=(Thread&&) = default;  // joins the previous thread, as the destructor does

  bool joinable() const { return thread_.joinable(); }
  void join() { thread_ = {}; }  // does nothing if there is no thread

 private:
  std::jthread thread_;
};

}  // namespace shoal
