#pragma once
// AuditLog records requests in a file, as its policy says. While its actor runs, the events are
// printed and written in the blocking pool. Requests never wait for that: if the queue is full,
// events are dropped and counted. Thread safe.

#include <deque>
#include <functional>
#include <memory>
#include <string>

#include "actors/api/audit/event.hpp"
#include "actors/api/audit/log/rotating_file.hpp"
#include "actors/runtime/services/thread.hpp"
#include "schema/actor/actor_spec.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/rate_limiter.hpp"

namespace shoal::http {
class Exchange;
struct Request;
}  // namespace shoal::http
namespace shoal::metrics {
class Counter;
class Registry;
}  // namespace shoal::metrics

namespace shoal::api {

struct Call;

// Limits of the queue of events that wait to be written. The bodies of requests and responses count
// as bytes.
inline constexpr size_t audit_events_max = 10'000;
inline constexpr size_t audit_bytes_max = 64u << 20;
// The minimum time between two calls of `on_failed`.
inline constexpr shoal::Duration audit_report_interval = std::chrono::seconds(10);

class AuditLog : public std::enable_shared_from_this<AuditLog> {
 public:
  struct Setup {
    AuditPolicy policy;
    RotatingFile::Settings file;
    const Clock* clock = nullptr;
    metrics::Registry* metrics = nullptr;
    std::function<void(const std::string& why)> on_failed;  // when the file cannot be written
  };
  // Fails if the file cannot be written.
  static Result<std::shared_ptr<AuditLog>> open(Setup setup);
  ~AuditLog();  // writes the queued events
  // Each incarnation opens the file anew. Events wait in the queue between two incarnations.
  ActorSpec actor(std::string id);

  struct Facts {
    std::string id;       // the answer carries it as Audit-Id
    std::string failure;  // why the caller is not known; empty otherwise
  };
  // Returns an exchange that records the answer, or `under` if the request is not audited. Sets
  // `call.audit`.
  std::shared_ptr<http::Exchange> observe(Call& call, const http::Request& request, Facts facts,
                                          std::shared_ptr<http::Exchange> under);
  void add(AuditEvent event);
  const AuditPolicy& policy() const { return setup_.policy; }

 private:
  AuditLog(Setup setup, RotatingFile file);
  class WriterService;
  void write_soon() REQUIRES(mutex_);
  void write_queue();
  void write(const std::deque<AuditEvent>& events);
  void report(const Status& failure);

  const Setup setup_;
  // Only the jobs in the pool use these two, one job at a time.
  RotatingFile file_;
  RateLimiter reports_;
  metrics::Counter& written_;
  metrics::Counter& dropped_;
  Mutex mutex_;
  std::deque<AuditEvent> queue_ GUARDED_BY(mutex_);
  size_t queued_bytes_ GUARDED_BY(mutex_) = 0;
  OwningActor actor_ GUARDED_BY(mutex_);
  BlockingPool* pool_ GUARDED_BY(mutex_) = nullptr;  // null between two incarnations
  bool write_posted_ GUARDED_BY(mutex_) = false;
  bool reopen_ GUARDED_BY(mutex_) = false;
};

}  // namespace shoal::api
