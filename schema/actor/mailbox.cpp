#include "schema/actor/mailbox.hpp"

#include "schema/actor/trace.hpp"
#include "schema/base/mutex.hpp"

namespace shoal {

// Letters may contain replies, whose destructor calls back. They must therefore never be destroyed
// while the lock is held.
Mailbox::~Mailbox() {
  Letters gone = std::move(letters_);
}

Delivery Mailbox::post(std::unique_ptr<Letter> letter) {
  Lock lock(mutex_);
  if (closed_) return Delivery::refused_closed;
  if (letters_.size() >= letters_max_) return Delivery::refused_full;
  lock.unlock();
  post_unbounded(std::move(letter));
  return Delivery::accepted;
}

void Mailbox::post_unbounded(std::unique_ptr<Letter> letter) {
  TraceContext context = current_trace();
  Lock lock(mutex_);
  if (closed_) {
    lock.unlock();
    return;
  }
  letter->trace = context.trace;
  letter->cause = context.message;
  letter->id = next_id_++;
  if (clock_) letter->posted = clock_->mono();
  letters_.push_back(std::move(letter));
  const Wake wake = claim_wake();
  lock.unlock();
  if (wake) wake();
}

Mailbox::Wake Mailbox::claim_wake() {
  if (awake_ || suspended_ || !wake_ || letters_.empty()) return nullptr;
  awake_ = true;
  return wake_;
}

std::optional<uint64_t> Mailbox::attach(Wake wake, const Clock& clock) {
  Lock lock(mutex_);
  if (wake_) {
    waiting_ = std::move(wake);
    return std::nullopt;
  }
  wake_ = std::move(wake);
  clock_ = &clock;
  awake_ = true;  // after its start, the incarnation checks the mailbox without being woken
  return ++generation_;
}

std::unique_ptr<Letter> Mailbox::take() {
  Lock lock(mutex_);
  if (letters_.empty() || suspended_) {
    awake_ = false;
    return nullptr;
  }
  auto letter = std::move(letters_.front());
  letters_.pop_front();
  return letter;
}

bool Mailbox::put_back(std::unique_ptr<Letter> letter) {
  ++letter->deaths;
  if (letter->deaths >= poison_deaths_max) return true;
  Lock lock(mutex_);
  if (!closed_) letters_.push_front(std::move(letter));
  return false;
}

void Mailbox::detach() {
  Lock lock(mutex_);
  wake_ = nullptr;
  awake_ = false;
  Wake next = std::exchange(waiting_, nullptr);
  lock.unlock();
  if (next) next();
}

std::string Mailbox::path() const {
  Lock lock(mutex_);
  return path_;
}

void Mailbox::set_path(const std::string& path) {
  Lock lock(mutex_);
  path_ = path;
}

void Mailbox::close() {
  Letters gone;
  Lock lock(mutex_);
  closed_ = true;
  gone.swap(letters_);
}

void Mailbox::reopen() {
  Lock lock(mutex_);
  closed_ = false;
}

void Mailbox::suspend(bool suspended) {
  Lock lock(mutex_);
  suspended_ = suspended;
  const Wake wake = claim_wake();
  lock.unlock();
  if (wake) wake();
}

bool Mailbox::suspended() const {
  Lock lock(mutex_);
  return suspended_;
}

size_t Mailbox::depth() const {
  Lock lock(mutex_);
  return letters_.size();
}

uint64_t Mailbox::generation() const {
  Lock lock(mutex_);
  return generation_;
}

std::optional<MonoTime> Mailbox::oldest_posted() const {
  Lock lock(mutex_);
  if (letters_.empty()) return std::nullopt;
  return letters_.front()->posted;
}

}  // namespace shoal
