#pragma once
// Client calls the two services of CRI. Calls block. Thread safe.
//
// Errors: unavailable (the runtime is not running or is starting), timeout, not_found,
// method_not_allowed (the runtime lacks the method), internal (the runtime's own message).

#include <atomic>
#include <mutex>

#include "node/runtime/cri/messages/requests.hpp"
#include "node/runtime/cri/messages/responses.hpp"

namespace shoal::runtime::cri {

inline constexpr Duration query_timeout = 10s;    // for calls that only read
inline constexpr Duration change_timeout = 120s;  // for calls that create or remove something

class Client {
 public:
  using OnCall = std::function<void(std::string_view method, Duration took, bool ok)>;
  explicit Client(std::string socket, OnCall on_call = {})
      : socket_(std::move(socket)), on_call_(std::move(on_call)) {}

  // Returns the encoded response.
  Result<std::string> call(std::string_view method, const Message& request,
                           Duration timeout = query_timeout,
                           const std::function<bool()>& cancelled = {}) const;
  // Like call(), for calls that start processes. The runtime finishes them even if this process
  // ends or close() is called. If such a call is cancelled, containerd may keep a container that it
  // can neither start nor remove (containerd/containerd#11674).
  Result<std::string> start(std::string_view method, const Message& request) const;
  // For calls that stop or remove something: success if it does not exist.
  Status remove(std::string_view method, const Message& request) const;
  // Cancels all current and future calls.
  void close() { closed_ = true; }

  // Asks for the runtime's name and version, which version() returns from then on.
  Status refresh_version();
  std::pair<std::string, std::string> version() const;

 private:
  Result<std::string> send(std::string_view method, const Message& request, Duration timeout,
                           const std::function<bool()>& cancelled,
                           std::function<void(int socket)> on_connected) const;

  const std::string socket_;
  const OnCall on_call_;
  std::atomic<bool> closed_ = false;
  mutable std::mutex mutex_;
  std::pair<std::string, std::string> version_ = {"cri", "unknown"};
};

}  // namespace shoal::runtime::cri
