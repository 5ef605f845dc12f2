#include "actors/controllers/runner/open_reconciles.hpp"

#include <fmt/format.h>

#include "actors/controllers/external/framing.hpp"
#include "schema/codec/mail/mail.hpp"

namespace shoal::controllers {
namespace {

constexpr const char* abandoned = "the reconcile was abandoned";

}  // namespace

uint64_t OpenReconciles::begin(const ObjectName& name) {
  return tasks_[name].number = last_number_ = next_id(last_number_, to_program_.epoch());
}

void OpenReconciles::end(const ObjectName& name) {
  if (auto ended = tasks_.extract(name)) close(ended.mapped(), Status(Code::gone, abandoned));
}

void OpenReconciles::clear() {
  tasks_.clear();
  open_.clear();
  publish();
}

void OpenReconciles::publish() {
  const size_t count = std::min(open_.size(), reported_objects_max / 2);
  link_.oldest_open.publish({open_.begin(), std::next(open_.begin(), count)});
}

void OpenReconciles::close(Task& task, Result<ProgramAnswer> answer) {
  if (open_.erase(task.id) == 0) return;
  publish();
  if (task.reply) return std::exchange(task.reply, {}).answer(std::move(answer));
  if (!answer.ok()) to_program_.send(external::Objects{task.id, {}, abandoned});
  task.last_answer = std::move(answer);
}

void OpenReconciles::ask(const AskProgram& request, MonoTime now) {
  const auto found = tasks_.find(request.object);
  if (found == tasks_.end() || found->second.number != request.number) return;
  Task& task = found->second;
  if (task.last_answer) return request.reply.answer(std::move(*task.last_answer));
  external::ToProgram message = request.message;
  if (auto* reconcile = std::get_if<external::Reconcile>(&message)) {
    open_.erase(task.id);  // a restarted workload actor may ask again
    task.id = reconcile->id = last_id_ = next_id(last_id_, to_program_.epoch());
    task.asked_at = now;
    open_[task.id] = request.object;
    publish();
  }
  task.idle_checks = 0;
  task.reply = request.reply;
  to_program_.send(std::move(message));
}

bool OpenReconciles::check_deadlines(MonoTime now) {
  for (auto& [name, task] : tasks_) {
    if (!open_.contains(task.id)) continue;
    if (debugged_ && now - task.asked_at < external::debugging_deadline) continue;
    const bool is_silent = task.reply && ++task.idle_checks > deadline_checks;
    if (!is_silent && now - task.asked_at < bounds_.answer_deadline_max) continue;
    close(task, Status(Code::timeout,
                       fmt::format("the program has not answered within {} s; work that takes long "
                                   "belongs in an actor",
                                   (now - task.asked_at) / 1s)));
  }
  return !open_.empty();
}

Status OpenReconciles::hold(const ObjectName& name, size_t bytes) {
  Task& task = tasks_.at(name);
  task.held_bytes = 0;
  size_t others = 0;
  for (const auto& [object, other] : tasks_) others += other.held_bytes;
  if (bytes > 0 && others > 0 && others + bytes > bounds_.decided_bytes_max)
    return {Code::too_many_requests,
            fmt::format("the decisions that wait to be written have more than {} MiB; this "
                        "reconcile will be repeated",
                        bounds_.decided_bytes_max >> 20)};
  task.held_bytes = bytes;
  return {};
}

Status OpenReconciles::deliver(const external::Read& read) {
  const uint64_t id = read.reconcile;
  const auto found = open_.find(id);
  if (found == open_.end()) {
    if (id >> id_epoch_shift == to_program_.epoch())
      to_program_.send(external::Objects{id, {}, abandoned});
    return {};
  }
  Task& task = tasks_.at(found->second);
  if (!task.reply) return {Code::bad_request, fmt::format("reconcile {} has two open reads", id)};
  std::exchange(task.reply, {}).answer(ProgramAnswer{read, nullptr});
  return {};
}

void OpenReconciles::deliver(const external::Decision& decision) {
  const auto found = open_.find(decision.reconcile);
  if (found == open_.end()) return;
  for (auto later = found; later != open_.end(); ++later) tasks_.at(later->second).idle_checks = 0;
  const Status held = hold(found->second, mail::encode(decision).bytes.size());
  const external::Decision refusal{found->first, std::string(held.message()), 0, {}, {}};
  close(tasks_.at(found->second),
        ProgramAnswer{{},
                      std::make_shared<const external::Decision>(held.ok() ? decision : refusal)});
}

}  // namespace shoal::controllers
