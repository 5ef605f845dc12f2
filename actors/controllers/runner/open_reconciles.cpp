#include "actors/controllers/runner/open_reconciles.hpp"

#include <fmt/format.h>

#include "schema/codec/mail/mail.hpp"

namespace shoal::controllers {
namespace {

size_t total_size(const std::vector<std::string>& texts) {
  size_t bytes = 0;
  for (const auto& text : texts) bytes += text.size();
  return bytes;
}

}  // namespace

void OpenReconciles::set_bytes(Open& open, size_t bytes) {
  bytes_ = bytes_ - std::exchange(open.bytes, bytes) + bytes;
}

uint64_t OpenReconciles::open(uint64_t epoch, const ObjectName& name, Ref<WorkloadMail> workload,
                              external::Reconcile message) {
  size_t bytes = message.object.size() + total_size(message.children);
  for (const auto& actor : message.actors) bytes += actor.report.size();
  const std::lock_guard lock(mutex_);
  const uint64_t id = message.id = last_id_ = next_id(last_id_, epoch);
  if (!to_program_.send(epoch, std::move(message))) return 0;
  set_bytes(open_[id] = {epoch, name, std::move(workload)}, bytes);
  return id;
}

void OpenReconciles::answer_read(external::Objects message) {
  const std::lock_guard lock(mutex_);
  const auto found = open_.find(message.reconcile);
  if (found == open_.end()) return;
  Open& open = found->second;
  open.reading = false;
  ++open.progress;
  set_bytes(open, total_size(message.items));
  to_program_.send(open.epoch, std::move(message));
}

void OpenReconciles::abandon(uint64_t id) {
  const std::lock_guard lock(mutex_);
  auto gone = open_.extract(id);
  if (!gone) return;
  set_bytes(gone.mapped(), 0);
  if (gone.mapped().reading)
    to_program_.send(gone.mapped().epoch, external::Objects{id, {}, "the reconcile was abandoned"});
}

uint64_t OpenReconciles::progress(uint64_t id) const {
  const std::lock_guard lock(mutex_);
  const auto found = open_.find(id);
  return found == open_.end() ? UINT64_MAX : found->second.progress;
}

size_t OpenReconciles::unanswered_bytes() const {
  const std::lock_guard lock(mutex_);
  return bytes_;
}

bool OpenReconciles::is_oldest(uint64_t id) const {
  const std::lock_guard lock(mutex_);
  return open_.empty() || open_.begin()->first >= id;
}

Status OpenReconciles::hold(const ObjectName& name, size_t bytes) {
  const std::lock_guard lock(mutex_);
  return hold_locked(name, bytes);
}

Status OpenReconciles::hold_locked(const ObjectName& name, size_t bytes) {
  decided_bytes_.erase(name);
  if (bytes == 0) return {};
  size_t others = 0;
  for (const auto& [other, held] : decided_bytes_) others += held;
  if (others > 0 && others + bytes > decided_bytes_max_)
    return {Code::too_many_requests,
            fmt::format("the decisions that wait to be written have more than {} MiB; this "
                        "reconcile will be repeated",
                        decided_bytes_max_ >> 20)};
  decided_bytes_[name] = bytes;
  return {};
}

Status OpenReconciles::deliver(external::Read read) {
  const std::lock_guard lock(mutex_);
  const uint64_t id = read.reconcile;
  const auto found = open_.find(id);
  if (found == open_.end()) {
    to_program_.send(id >> id_epoch_shift,
                     external::Objects{id, {}, "the reconcile was abandoned"});
    return {};
  }
  Open& open = found->second;
  if (std::exchange(open.reading, true))
    return {Code::bad_request, fmt::format("reconcile {} has two open reads", id)};
  set_bytes(open, 0);
  (void)open.workload.send(ProgramRead{++open.reads, std::move(read)});
  return {};
}

void OpenReconciles::deliver(external::Decision decision) {
  const size_t bytes = mail::encode(decision).bytes.size();
  const std::lock_guard lock(mutex_);
  const auto found = open_.find(decision.reconcile);
  if (found == open_.end()) return;
  set_bytes(found->second, 0);
  if (const Status held = hold_locked(found->second.name, bytes); !held.ok())
    decision = external::Decision{found->first, std::string(held.message()), 0, {}, {}};
  (void)found->second.workload.send(
      std::make_shared<const external::Decision>(std::move(decision)));
  for (auto later = open_.erase(found); later != open_.end(); ++later) ++later->second.progress;
}

std::vector<ObjectName> OpenReconciles::clear() {
  const std::lock_guard lock(mutex_);
  std::vector<ObjectName> names;
  for (const auto& [id, open] : open_) names.push_back(open.name);
  open_.clear();
  decided_bytes_.clear();
  bytes_ = 0;
  return names;
}

}  // namespace shoal::controllers
