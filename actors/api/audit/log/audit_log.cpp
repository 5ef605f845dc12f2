#include "actors/api/audit/log/audit_log.hpp"

#include "actors/net/http/exchange.hpp"
#include "actors/runtime/services/service.hpp"
#include "schema/actor/blocking.hpp"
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
                   .with({"log"})) {}

AuditLog::~AuditLog() {
  write(queue_);
}

class AuditLog::WriterService final : public Service {
 public:
  WriterService(std::shared_ptr<AuditLog> log, Context& context) : log_(std::move(log)) {
    Lock lock(log_->mutex_);
    log_->actor_ = OwningActor();
    log_->pool_ = &context.blocking_pool();
    log_->reopen_ = context.generation() > 1;
    log_->write_soon();
  }
  ~WriterService() override {
    Lock lock(log_->mutex_);
    log_->pool_ = nullptr;
  }

 private:
  const std::shared_ptr<AuditLog> log_;
};

ActorSpec AuditLog::actor(std::string id) {
  return service(std::move(id), "AuditLog",
                 [self = shared_from_this()](Context& context) -> Result<std::unique_ptr<Service>> {
                   return std::unique_ptr<Service>(std::make_unique<WriterService>(self, context));
                 });
}

void AuditLog::add(AuditEvent event) {
  const size_t bytes = bytes_of(event);
  Lock lock(mutex_);
  if (queue_.size() >= audit_events_max || queued_bytes_ + bytes > audit_bytes_max)
    return dropped_.add();
  queued_bytes_ += bytes;
  queue_.push_back(std::move(event));
  write_soon();
}

// Needs the lock.
void AuditLog::write_soon() {
  if (!pool_ || write_posted_) return;
  const OwnerScope scope(actor_);
  const auto job = [self = shared_from_this()] { self->write_queue(); };
  write_posted_ = pool_->post({"audit-log", "audit-log"}, job).ok();
}

void AuditLog::write_queue() {
  Lock lock(mutex_);
  const auto events = std::exchange(queue_, {});
  queued_bytes_ = 0;
  write_posted_ = false;
  const bool reopen = std::exchange(reopen_, false);
  lock.unlock();
  if (reopen) file_.close();
  write(events);
}

void AuditLog::report(const Status& failure) {
  if (setup_.on_failed && reports_.once_per(setup_.clock->mono(), audit_report_interval))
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
