#include "tools/sdk/cpp/runtime/reconcile_pool.hpp"

#include <system_error>
#include <thread>

#include "actors/controllers/sdk/call.hpp"
#include "schema/base/json/parse.hpp"

namespace shoal::sdk {
namespace {

external::Objects term_has_ended() {
  return {.error = "this program is no longer the active process"};
}

std::string path_of_object(const std::string& text) {
  const auto object = json::parse(text);
  const json::Value* metadata = object.ok() ? object->find("metadata") : nullptr;
  if (!metadata || !metadata->find("name")) return "an object";
  const json::Value* namespace_ = metadata->find("namespace");
  return (namespace_ ? std::string(namespace_->text_or_empty()) + "/" : "")
      .append(metadata->find("name")->text_or_empty());
}

}  // namespace

external::Objects ActivePeriod::read(const external::Read& read) {
  // shoald would end the session at these.
  if (read.namespace_.size() > 253 || read.name.size() > 1024 || read.label_selector.size() > 4096)
    return {.error = "the namespace, name or selector of a read is too long"};
  std::future<external::Objects> answer;
  {
    const Lock lock(mutex_);
    if (ended_) return term_has_ended();
    answer = reads_[read.reconcile].get_future();
  }
  send_queue_->send(read);
  return answer.get();
}

void ActivePeriod::answer(external::Objects objects) {
  const Lock lock(mutex_);
  if (auto waiting = reads_.extract(objects.reconcile))
    waiting.mapped().set_value(std::move(objects));
}

void ActivePeriod::decide(const external::Decision& decision) {
  if (ended() || send_queue_->send(decision)) return;
  send_queue_->send(external::Decision{
      decision.reconcile, std::string("the decision is larger than shoald accepts in a message")});
}

void ActivePeriod::end() {
  const Lock lock(mutex_);
  ended_ = true;
  for (auto& [id, waiting] : reads_) waiting.set_value(term_has_ended());
  reads_.clear();
}

bool ActivePeriod::ended() {
  const Lock lock(mutex_);
  return ended_;
}

std::string ReconcilePool::add(external::Reconcile reconcile,
                               std::shared_ptr<ActivePeriod> period) {
  const Lock lock(mutex_);
  const auto earlier = running_.lower_bound(reconcile.seed);
  if (earlier != running_.end() && earlier->first == reconcile.seed &&
      std::chrono::steady_clock::now() - earlier->second > stuck_after)
    return "an earlier reconcile of this object has not returned; it may be in an endless loop";
  if (jobs_.size() + running_.size() >= threads_max) return "too many reconciles have not returned";
  if (jobs_.size() + running_.size() >= threads_) {
    try {
      std::thread([self = shared_from_this()] { self->work(); }).detach();
      ++threads_;
    } catch (const std::system_error& error) {
      if (threads_ == running_.size()) return std::string("cannot start a thread: ") + error.what();
    }
  }
  jobs_.push_back({std::move(reconcile), std::move(period)});
  woken_.notify_one();
  return "";
}

void ReconcilePool::close() {
  const Lock lock(mutex_);
  closed_ = true;
  woken_.notify_all();
}

void ReconcilePool::work() {
  Lock lock(mutex_);
  for (;;) {
    woken_.wait(lock, [this]() REQUIRES(mutex_) { return closed_ || !jobs_.empty(); });
    if (closed_) return;
    const Job job = std::move(jobs_.front());
    jobs_.pop_front();
    const auto running = running_.emplace(job.reconcile.seed, std::chrono::steady_clock::now());
    lock.unlock();
    run(job);
    lock.lock();
    running_.erase(running);
  }
}

void ReconcilePool::run(const Job& job) const {
  if (job.period->ended()) return;
  const external::Decision decision =
      decide(controller_, job.reconcile,
             [&](const external::Read& read) { return job.period->read(read); });
  if (const auto* error = std::get_if<std::string>(&decision.outcome);
      error && !job.period->ended())
    print_line("the reconcile of " + path_of_object(job.reconcile.object) + " failed: " + *error);
  job.period->decide(decision);
}

}  // namespace shoal::sdk
