// sanitizer-canary commits the error that its argument names, in the words of the sanitizer's
// report. The script `sanitized` uses it to show that such reports get noticed.

#include <atomic>
#include <climits>
#include <string_view>
#include <thread>

namespace {

// These are volatile, so that the compiler keeps the errors.
volatile int number = INT_MAX;
int* volatile pointer = nullptr;

}  // namespace

int main(int argc, char** argv) {
  const std::string_view error = argc > 1 ? argv[1] : "";
  if (error == "heap-use-after-free") {
    pointer = new int(0);
    delete pointer;
    number = *pointer;
  } else if (error == "signed integer overflow") {
    number = number + 1;
  } else if (error == "memory leaks") {
    for (int i = 0; i < 100; ++i) pointer = new int(i);
  } else if (error == "data race") {
    // ThreadSanitizer can miss accesses at the same instant. A relaxed flag separates them in time,
    // but does not synchronize them.
    std::atomic<bool> written = false;
    std::thread other([&] {
      number = 1;
      written.store(true, std::memory_order_relaxed);
    });
    while (!written.load(std::memory_order_relaxed)) std::this_thread::yield();
    number = 2;
    other.join();
  }
}
