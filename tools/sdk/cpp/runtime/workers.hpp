#pragma once
// The threads of a program that run reconciles. A reconcile blocks its thread while it reads, so
// threads are started as they are needed. Thread safe.

#include <deque>
#include <future>
#include <map>

#include "actors/controllers/sdk/untyped_context.hpp"
#include "tools/sdk/cpp/runtime/outbox.hpp"

namespace shoal::sdk {

// One period in which the program is the active replica. Reconciles read and answer through it.
class Term {
 public:
  explicit Term(std::shared_ptr<Outbox> outbox) : outbox_(std::move(outbox)) {}

  // Waits for the answer, or for the end of the term.
  external::Objects read(const external::Read& read);
  void answer(external::Objects objects);
  void decide(const external::Decision& decision);
  void end();
  bool ended();

 private:
  const std::shared_ptr<Outbox> outbox_;
  std::mutex mutex_;
  std::map<uint64_t, std::promise<external::Objects>> reads_;  // by the id of the reconcile
  bool ended_ = false;
};

class Workers : public std::enable_shared_from_this<Workers> {
 public:
  // shoald opens at most 64 reconciles; the other threads allow for reconciles that hang.
  static constexpr size_t threads_max = 256;
  // shoald retries an object whose reconcile does not answer. After this time, the retry fails at
  // once, so that one object cannot occupy all threads.
  static constexpr Duration stuck_after = std::chrono::seconds(5);

  explicit Workers(Controller controller) : controller_(std::move(controller)) {}
  // Returns why the reconcile cannot be run, or an empty string.
  std::string add(external::Reconcile reconcile, std::shared_ptr<Term> term);
  void close();  // idle threads end

 private:
  struct Job {
    external::Reconcile reconcile;
    std::shared_ptr<Term> term;
  };
  void work();
  void run(const Job& job) const;

  const Controller controller_;
  std::mutex mutex_;
  std::condition_variable woken_;
  std::deque<Job> jobs_;
  std::multimap<uint64_t, MonoTime> running_;  // since when; the seed identifies the object
  size_t threads_ = 0;
  bool closed_ = false;
};

}  // namespace shoal::sdk
