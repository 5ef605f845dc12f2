#pragma once
// Mutexes whose use the compiler checks. Each member that a mutex protects names that mutex, and
// clang's -Wthread-safety reports every access without the lock:
//
//   void add(int n) { const Lock lock(mutex_); total_ += n; }
//   bool is_empty() const REQUIRES(mutex_) { return total_ == 0; }
//   mutable Mutex mutex_;
//   int total_ GUARDED_BY(mutex_) = 0;
//
// The analysis treats a lambda as a function of its own. A lambda that runs under its caller's
// lock, such as the condition of a wait, says so: [this]() REQUIRES(mutex_) { ... }.
// Other compilers see no annotations, and the classes only forward to those of the standard.

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <shared_mutex>
#include <stop_token>

#ifdef __clang__
#define SHOAL_THREAD_SAFETY(attribute) __attribute__((attribute))
#else
#define SHOAL_THREAD_SAFETY(attribute)
#endif

// After a variable: it may be used only while `mutex` is held.
#define GUARDED_BY(mutex) SHOAL_THREAD_SAFETY(guarded_by(mutex))
// After a pointer: the object that it points to may be used only while `mutex` is held.
#define POINTEE_GUARDED_BY(mutex) SHOAL_THREAD_SAFETY(pt_guarded_by(mutex))
// After a function: the caller holds the mutexes.
#define REQUIRES(...) SHOAL_THREAD_SAFETY(requires_capability(__VA_ARGS__))
// After a function: the caller does not hold the mutexes, because the function takes them.
#define EXCLUDES(...) SHOAL_THREAD_SAFETY(locks_excluded(__VA_ARGS__))
// After a function whose locking is correct but beyond the analysis. A comment gives the reason.
#define NO_THREAD_SAFETY_ANALYSIS SHOAL_THREAD_SAFETY(no_thread_safety_analysis)

namespace shoal {

// A mutex that can be held only through a Lock or a SharedLock.
template <class Standard>
class SHOAL_THREAD_SAFETY(capability("mutex")) BasicMutex {
 public:
  // Tells the analysis that the caller holds the mutex, and checks nothing. It is for a lambda that
  // one of our templates calls: with REQUIRES, that template would have to know the mutex.
  void assume_held() const SHOAL_THREAD_SAFETY(assert_capability()) {}

 private:
  template <class>
  friend class Lock;
  friend class SharedLock;

  Standard mutex_;
};

using Mutex = BasicMutex<std::mutex>;
using RecursiveMutex = BasicMutex<std::recursive_mutex>;
using SharedMutex = BasicMutex<std::shared_mutex>;

// Holds a mutex exclusively until the end of the scope. A Lock that is not const can release the
// mutex earlier and take it again.
template <class Standard>
class SHOAL_THREAD_SAFETY(scoped_lockable) Lock {
 public:
  [[nodiscard]] explicit Lock(BasicMutex<Standard>& mutex)
      SHOAL_THREAD_SAFETY(acquire_capability(mutex))
      : lock_(mutex.mutex_) {}
  // Does not take the mutex yet.
  Lock(BasicMutex<Standard>& mutex, std::defer_lock_t) EXCLUDES(mutex)
      : lock_(mutex.mutex_, std::defer_lock) {}
  Lock(const Lock&) = delete;
  ~Lock() SHOAL_THREAD_SAFETY(release_capability()) {}

  void lock() SHOAL_THREAD_SAFETY(acquire_capability()) { lock_.lock(); }
  bool try_lock() SHOAL_THREAD_SAFETY(try_acquire_capability(true)) { return lock_.try_lock(); }
  void unlock() SHOAL_THREAD_SAFETY(release_capability()) { lock_.unlock(); }

 private:
  friend class ConditionVariable;

  std::unique_lock<Standard> lock_;
};

// Holds a mutex for reading until the end of the scope.
class SHOAL_THREAD_SAFETY(scoped_lockable) SharedLock {
 public:
  [[nodiscard]] explicit SharedLock(SharedMutex& mutex)
      SHOAL_THREAD_SAFETY(acquire_shared_capability(mutex))
      : lock_(mutex.mutex_) {}
  SharedLock(const SharedLock&) = delete;
  ~SharedLock() SHOAL_THREAD_SAFETY(release_capability()) {}

 private:
  std::shared_lock<std::shared_mutex> lock_;
};

// std::condition_variable for a Lock. The optional last argument of a wait is its condition.
class ConditionVariable {
 public:
  void notify_one() { changed_.notify_one(); }
  void notify_all() { changed_.notify_all(); }

  void wait(Lock<std::mutex>& lock, auto... condition) { changed_.wait(lock.lock_, condition...); }
  auto wait_for(Lock<std::mutex>& lock, auto timeout, auto... condition) {
    return changed_.wait_for(lock.lock_, timeout, condition...);
  }
  auto wait_until(Lock<std::mutex>& lock, auto deadline, auto... condition) {
    return changed_.wait_until(lock.lock_, deadline, condition...);
  }

 private:
  std::condition_variable changed_;
};

// Sleeps. Returns false as soon as a stop is requested.
template <class Rep, class Period>
bool sleep_unless_stopped(std::chrono::duration<Rep, Period> length, const std::stop_token& stop) {
  std::mutex mutex;  // guards nothing, but only a condition variable can wait for a stop
  std::unique_lock lock(mutex);
  std::condition_variable_any().wait_for(lock, stop, length, [] { return false; });
  return !stop.stop_requested();
}

}  // namespace shoal
