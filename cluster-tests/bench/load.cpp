#include "cluster-tests/bench/load.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "schema/base/mutex.hpp"
#include "schema/base/random.hpp"

namespace shoal::bench {
namespace {

using Steady = std::chrono::steady_clock;

double milliseconds(Steady::duration time) {
  return std::chrono::duration<double, std::milli>(time).count();
}

// Records the latencies of the writes that begin and end within the measured period.
class Record {
 public:
  void open(Steady::time_point from, Steady::time_point to) {
    Lock lock(mutex_);
    from_ = from;
    to_ = to;
  }
  void add(Steady::time_point began, Steady::time_point ended, bool acknowledged) {
    Lock lock(mutex_);
    ++(acknowledged ? total_ : failed_);
    if (!acknowledged || ended < from_ || ended > to_) return;
    took_.push_back(static_cast<float>(milliseconds(ended - began)));
  }
  std::string text(const LoadOptions& load) {
    Lock lock(mutex_);
    std::sort(took_.begin(), took_.end());
    auto at = [&](double share) REQUIRES(mutex_) {
      auto index = static_cast<size_t>(share * static_cast<double>(took_.size()));
      return took_.empty() ? 0.0F : took_[std::min(took_.size() - 1, index)];
    };
    return fmt::format(
        R"({{"clients":{},"writes":{},"total":{},"failed":{},"rate":{:.0f},"p50_ms":{:.3f},"p99_ms":{:.3f},)"
        R"("max_ms":{:.3f}}})",
        load.clients, took_.size(), total_, failed_,
        static_cast<double>(took_.size()) / load.seconds, at(0.5), at(0.99), at(1));
  }

 private:
  Mutex mutex_;
  Steady::time_point from_ GUARDED_BY(mutex_) = Steady::time_point::max();
  Steady::time_point to_ GUARDED_BY(mutex_);
  std::vector<float> took_ GUARDED_BY(mutex_);
  size_t total_ GUARDED_BY(mutex_) = 0;  // all acknowledged writes, also outside the period
  size_t failed_ GUARDED_BY(mutex_) = 0;
};

// A closed-loop client: it sends the next write when the previous one is answered.
class Client : public std::enable_shared_from_this<Client> {
 public:
  Client(int number, const LoadOptions& load, Target& target, Record& record,
         const std::atomic<bool>& ending)
      : number_(number),
        load_(load),
        target_(target),
        record_(record),
        ending_(ending),
        random_(static_cast<uint64_t>(number) + 1) {}

  void next() {
    if (ending_) return;
    auto began = Steady::now();
    target_.write(number_, random_.below(load_.keys),
                  [self = shared_from_this(), began](bool acknowledged) {
                    self->record_.add(began, Steady::now(), acknowledged);
                    if (acknowledged) self->next();  // a client stops at its first failure
                  });
  }

 private:
  int number_;
  const LoadOptions& load_;
  Target& target_;
  Record& record_;
  const std::atomic<bool>& ending_;
  Random random_;
};

}  // namespace

std::string run_load(const LoadOptions& load, Target& target) {
  Record record;
  std::atomic<bool> ending{false};
  auto warm_up = std::chrono::duration<double>(load.warm_up_s);
  auto time = std::chrono::duration<double>(load.seconds);
  auto from = Steady::now() + std::chrono::duration_cast<Steady::duration>(warm_up);
  record.open(from, from + std::chrono::duration_cast<Steady::duration>(time));
  std::vector<std::shared_ptr<Client>> clients;
  for (int i = 0; i < load.clients; ++i)
    clients.push_back(std::make_shared<Client>(i, load, target, record, ending));
  for (auto& client : clients) client->next();
  target.run_for(std::chrono::duration_cast<Duration>(warm_up + time));
  ending = true;
  target.run_for(std::chrono::milliseconds(300));  // let pending writes finish
  return record.text(load);
}

std::string key_text(uint64_t key) {
  return fmt::format("shoal.dev/bench/{:08}", key);
}

std::string value_of(const LoadOptions& load) {
  Random random(42);
  std::string value;
  while (value.size() < load.value_bytes) value += static_cast<char>(random.below(256));
  return value;
}

}  // namespace shoal::bench
