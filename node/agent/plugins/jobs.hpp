#pragma once
// Jobs runs the calls of drivers as tasks on an I/O loop, and passes their results back to
// the thread that owns it. The callers limit the number of their jobs. Neither thread is an actor,
// so the queue of results has a lock.

#include <memory>
#include <vector>

#include "actors/runtime/tasks/task_group.hpp"
#include "actors/runtime/tasks/waits.hpp"
#include "schema/base/mutex.hpp"
#include "schema/codec/protobuf/protobuf.hpp"

namespace shoal::plugins {

class Jobs {
 public:
  using Finish = std::function<void()>;

  // After a call of `wake`, the owner must call collect().
  Jobs(std::shared_ptr<IoLoop> loop, BlockingPool& pool, std::function<void()> wake);

  // collect() calls `finish` with the result. Destroying this object cancels the job.
  template <class T, class Then>
  void start(Task<T> job, Then finish) {
    tasks_.start(std::move(job), [this, finish](T result) {
      hand_in_([finish, result = std::move(result)] { finish(result); });
    });
  }
  // Returns a thread-safe function that queues a callback for collect(). That function may outlive
  // this object.
  const std::function<void(Finish)>& hand_in() const { return hand_in_; }
  void collect();

  // Returns `unavailable` if the call may have had an effect, and `not_found` or `invalid` if it
  // has failed for certain.
  Task<Result<std::string>> call(std::string socket, std::string method, std::string request,
                                 Duration timeout) const;
  template <class Response>
  Task<Result<Response>> call_for(std::string socket, std::string method, std::string request,
                                  Duration timeout) const {
    SHOAL_CO_ASSIGN(const std::string bytes, co_await call(socket, method, request, timeout));
    co_return protobuf::parse<Response>(bytes);
  }
  // Runs a program, which is killed after `timeout` even if shoald has died. Returns `not_found` if
  // it is not installed. Other errors quote the end of its output.
  Task<Status> run_program(std::vector<std::string> command, Duration timeout) const;
  // Runs `work` in the blocking pool, after all earlier work with the same key.
  template <class Work>
  auto on_disk(const std::string& key, Work work) const {
    return in_pool(loop_, pool_, {"driver-files", key}, std::move(work));
  }

 private:
  struct Finished {
    Mutex mutex;
    std::vector<Finish> all GUARDED_BY(mutex);
  };
  const std::shared_ptr<IoLoop> loop_;
  BlockingPool& pool_;
  std::shared_ptr<Finished> finished_ = std::make_shared<Finished>();
  std::function<void(Finish)> hand_in_;
  TaskGroup tasks_{loop_};
};

}  // namespace shoal::plugins
