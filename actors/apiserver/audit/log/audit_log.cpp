#include "actors/apiserver/audit/log/audit_log.hpp"

#include "actors/net/http/exchange.hpp"
#include "schema/base/metrics/metrics.hpp"

namespace shoal::api {
namespace {

constexpr size_t lines_at_once_bytes = 1u << 20;

size_t bytes_of(const AuditEvent& event) {
  return event.request->body.size() + event.body.size();
}

}  // namespace

Result<std::shared_ptr<AuditLog>> AuditLog::open(Setup setup) {
  SHOAL_ASSIGN(RotatingFile file, RotatingFile::open(setup.file));
  return std::shared_ptr<AuditLog>(new AuditLog(std::move(setup), std::move(file)));
}

AuditLog::AuditLog(Setup setup, RotatingFile file)
    : setup_(std::move(setup)),
      file_(std::move(file)),
      written_(setup_.metrics->counter("apiserver_audit_event_total",
                                       "Events written to the audit log")),
      dropped_(setup_.metrics
                   ->counters("apiserver_audit_error_total",
                              "Audit events that were lost, by the part that lost them", {"plugin"})
                   .with({"log"})),
      thread_([this] { run(); }) {}

AuditLog::~AuditLog() {
  {
    std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

void AuditLog::add(AuditEvent event) {
  const size_t bytes = bytes_of(event);
  {
    std::lock_guard lock(mutex_);
    if (queue_.size() >= audit_events_max || queued_bytes_ + bytes > audit_bytes_max) {
      dropped_.add();
      return;
    }
    queued_bytes_ += bytes;
    queue_.push_back(std::move(event));
  }
  changed_.notify_one();
}

void AuditLog::run() {
  std::unique_lock lock(mutex_);
  while (true) {
    changed_.wait(lock, [this] { return stopping_ || !queue_.empty(); });
    if (queue_.empty()) return;
    std::deque<AuditEvent> events;
    events.swap(queue_);
    queued_bytes_ = 0;
    lock.unlock();
    write(events);
    events.clear();
    lock.lock();
  }
}

void AuditLog::report(const Status& failure) {
  const MonoTime now = setup_.clock->mono();
  if (now < quiet_until_ || !setup_.on_failed) return;
  quiet_until_ = now + audit_report_interval;
  setup_.on_failed(failure.message());
}

void AuditLog::write(const std::deque<AuditEvent>& events) {
  std::string lines;
  uint64_t count = 0;
  const auto flush = [&] {
    const Status status = file_.append(lines, setup_.clock->wall());
    (status.ok() ? written_ : dropped_).add(count);
    if (!status.ok()) report(status);
    lines.clear();
    count = 0;
  };
  for (const AuditEvent& event : events) {
    lines += print_event(event) + "\n";
    ++count;
    if (lines.size() >= lines_at_once_bytes) flush();
  }
  if (count > 0) flush();
}

}  // namespace shoal::api
