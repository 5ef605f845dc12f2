#pragma once
// Mailbox: the bounded message queue of an actor. It outlives the actor's incarnations: between the
// death of one and the start of the next, letters wait here. Senders never block; they get an error
// when the mailbox is full. Thread safe. One incarnation at a time is attached to the mailbox; the
// next one must wait until it detaches.
//
// If an incarnation dies while it handles a letter, the next one gets this letter first. After
// poison_deaths_max deaths, the letter is quarantined: it is removed, and the crash report contains
// its name.

#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "schema/actor/letter.hpp"
#include "schema/base/mutex.hpp"

namespace shoal {

enum class [[nodiscard]] Delivery : uint8_t {
  accepted,
  refused_full,    // try again later; a sender that repeats its messages anyway may drop this one
  refused_closed,  // the actor will not be started again
};

constexpr size_t mailbox_letters_max = 4096;  // the default; an actor can choose another limit
constexpr uint32_t poison_deaths_max = 3;

class Mailbox {
 public:
  using Letters = std::list<std::unique_ptr<Letter>>;
  using Wake = std::function<void()>;  // schedules the attached incarnation; must not block

  explicit Mailbox(size_t letters_max = mailbox_letters_max) : letters_max_(letters_max) {}
  ~Mailbox();
  Mailbox(const Mailbox&) = delete;
  Mailbox& operator=(const Mailbox&) = delete;

  // For senders.
  Delivery post(std::unique_ptr<Letter> letter);
  // Never refuses a letter. For timers, answers and commands of the supervisor, whose number is
  // limited where they are created.
  void post_unbounded(std::unique_ptr<Letter> letter);

  // For the incarnation that reads the mailbox. attach() returns its generation. It returns nothing
  // while the previous incarnation is still attached; `wake` is then called when that one has
  // detached, and the caller must try again.
  std::optional<uint64_t> attach(Wake wake, const Clock& clock);
  // Returns the next letter, or null if there is none or the mailbox is suspended.
  std::unique_ptr<Letter> take();
  // Puts back the letter that was being handled when the incarnation died. Returns true if it was
  // quarantined instead.
  bool put_back(std::unique_ptr<Letter> letter);
  void detach();

  // The path of its actor. It is empty until a supervisor has started the actor.
  std::string path() const;

  // For the supervision tree.
  void set_path(const std::string& path);
  void close();  // drops all letters and refuses new ones, until reopen()
  void reopen();
  void suspend(bool suspended);
  bool suspended() const;
  size_t depth() const;
  uint64_t generation() const;
  std::optional<MonoTime> oldest_posted() const;

 private:
  // Returns the function that wakes the actor, or null if there is no need. The caller calls it
  // after it has released the lock.
  Wake claim_wake() REQUIRES(mutex_);

  const size_t letters_max_;
  mutable Mutex mutex_;
  std::string path_ GUARDED_BY(mutex_);
  Letters letters_ GUARDED_BY(mutex_);
  Wake wake_ GUARDED_BY(mutex_);
  Wake waiting_
      GUARDED_BY(mutex_);  // belongs to the next incarnation, which waits until this one detaches
  const Clock* clock_ GUARDED_BY(mutex_) = nullptr;
  uint64_t generation_ GUARDED_BY(mutex_) = 0;
  uint64_t next_id_ GUARDED_BY(mutex_) = 1;
  // An incarnation was woken but has not run yet, so it need not be woken again.
  bool awake_ GUARDED_BY(mutex_) = false;
  bool suspended_ GUARDED_BY(mutex_) = false;
  bool closed_ GUARDED_BY(mutex_) = false;
};

}  // namespace shoal
