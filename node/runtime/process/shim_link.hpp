#pragma once
// ShimLink is a connection to a pod's shim. It sends requests and matches the answers by their id.
// It belongs to the driver's loop, which waits for its descriptor. Every request is answered
// exactly once: by the shim, by its deadline, or with Code::unavailable when the connection ends.
// It does not trust the shim: an answer that is unreadable or not plausible is Code::internal.

#include <functional>
#include <map>
#include <string>

#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/shim/protocol/protocol.hpp"

namespace shoal::runtime {

inline constexpr size_t shim_requests_max = 1024;  // unanswered requests for one shim

class ShimLink {
 public:
  // Code::method_not_allowed: the shim is too old for the request.
  using Answer = Result<shim::Content>;
  using Reply = std::function<void(Answer)>;
  using Exited = std::function<void(const ContainerStatus& status)>;

  explicit ShimLink(Uid uid) : uid_(std::move(uid)) {}

  // Connects to the socket in this folder. Returns false if no shim listens there.
  bool connect(const std::string& folder);
  bool connected() const { return bool(fd_); }
  int fd() const { return fd_.get(); }
  bool wants_to_write() const { return !out_.empty(); }

  void ask(shim::Call call, MonoTime deadline, Reply reply);
  // Writes as much as possible, and reads a bounded amount. Returns false if the connection has
  // ended; then call fail_all().
  bool transfer(const Exited& exited);
  void expire(MonoTime now);
  MonoTime next_deadline() const;  // MonoTime::max() if there are no requests
  void fail_all();

 private:
  struct Pending {
    Reply reply;
    MonoTime deadline;
  };
  void take(const std::string& message, const Exited& exited);

  const Uid uid_;
  Fd fd_;
  shim::FrameReader in_;
  std::string out_;
  std::map<uint32_t, Pending> pending_;
  uint32_t next_id_ = 0;
};

}  // namespace shoal::runtime
