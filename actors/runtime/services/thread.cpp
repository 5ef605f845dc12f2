#include "actors/runtime/services/thread.hpp"

#include <pthread.h>

#include "actors/runtime/services/cpu.hpp"

namespace shoal {

Status run_contained(const std::function<void()>& action) {
  std::string why;
  try {
    action();
    return {};
  } catch (const ActorDeath& death) {
    why = death.why;
  } catch (const std::exception& error) {
    why = std::string("exception: ") + error.what();
  } catch (...) {
    why = "unknown exception";
  }
  char name[16] = {};
  pthread_getname_np(pthread_self(), name, sizeof name);
  log_warning("exception_caught", {{"thread", name}, {"reason", why}});
  return {Code::internal, std::move(why)};
}

bool run_supervised(const std::function<void()>& action) {
  const Status status = run_contained(action);
  if (!status.ok()) current_actor().fail(status.message());
  return status.ok();
}

void name_this_thread(const std::string& name) {
  pthread_setname_np(pthread_self(), name.substr(0, 15).c_str());
}

Thread::Thread(std::string name, std::function<void()> body)
    : thread_([name = std::move(name), body = std::move(body), owner = OwningActor()] {
        name_this_thread(name);
        use_normal_priority();
        const OwnerScope scope(owner);
        charge_thread_to(owner.path);
        run_supervised(body);
      }) {}

}  // namespace shoal
