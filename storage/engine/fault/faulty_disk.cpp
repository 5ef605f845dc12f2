#include "storage/engine/fault/faulty_disk.hpp"

#include <algorithm>

#include "storage/engine/forwarding_engine.hpp"

namespace shoal::engine {
namespace {

// Condition variables do not count the time in which the machine is suspended.
constexpr Duration check_deadline_every = std::chrono::milliseconds(100);

class FaultyEngine : public ForwardingEngine {
 public:
  FaultyEngine(std::unique_ptr<Engine> inner, FaultyDisk& disk)
      : ForwardingEngine(std::move(inner)), disk_(disk) {}

  Status write(const WriteBatch& batch) override {
    SHOAL_TRY(meet_fault());
    return ForwardingEngine::write(batch);
  }
  Status sync() override {
    SHOAL_TRY(meet_fault());
    return ForwardingEngine::sync();
  }
  Status ingest(std::unique_ptr<BulkLoad> bulk_load) override {
    SHOAL_TRY(meet_fault());
    return ForwardingEngine::ingest(std::move(bulk_load));
  }

 private:
  Status meet_fault() { return failed_.ok() ? failed_ = disk_.before_write() : failed_; }

  FaultyDisk& disk_;
  Status failed_;  // set by the writer
};

}  // namespace

std::unique_ptr<Engine> FaultyDisk::wrap(std::unique_ptr<Engine> inner) {
  return std::make_unique<FaultyEngine>(std::move(inner), *this);
}

void FaultyDisk::inject(DiskFault fault) {
  const Lock lock(mutex_);
  fault_ = std::move(fault);
  effects_ = {};
  waiting_since_ = system_clock().mono();
  injected_ = true;
  ++serial_;
  changed_.notify_all();
}

void FaultyDisk::heal() {
  const Lock lock(mutex_);
  injected_ = false;
  ++serial_;
  changed_.notify_all();
}

DiskEffects FaultyDisk::effects() const {
  const Lock lock(mutex_);
  DiskEffects effects = effects_;
  if (waiting_ > 0) effects.delayed += system_clock().mono() - waiting_since_;
  return effects;
}

bool FaultyDisk::is_active() const {
  return injected_ && system_clock().mono() < fault_.ends;
}

bool FaultyDisk::is_full() {
  if (!injected_) return false;
  const Lock lock(mutex_);
  if (!is_active() || !fault_.full) return false;
  ++effects_.full_reports;
  return true;
}

Status FaultyDisk::run_fault() {
  Lock lock(mutex_);
  if (!is_active()) return {};
  const uint64_t serial = serial_;
  if (fault_.delay > Duration::zero()) {
    MonoTime now = system_clock().mono();
    const MonoTime until = now + std::min(fault_.delay, fault_.ends - now);
    ++effects_.delayed_writes;
    if (waiting_++ == 0) waiting_since_ = now;
    for (; serial == serial_ && now < until; now = system_clock().mono())
      changed_.wait_for(lock, std::min(until - now, check_deadline_every));
    if (--waiting_ == 0) effects_.delayed += now - waiting_since_;
  }
  if (serial != serial_ || !is_active() || fault_.error.ok()) return {};
  if (fault_.on_error) fault_.on_error();
  return fault_.error;
}

}  // namespace shoal::engine
