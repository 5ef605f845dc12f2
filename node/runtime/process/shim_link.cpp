#include "node/runtime/process/shim_link.hpp"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace shoal::runtime {
namespace {

constexpr int reads_per_turn_max = 64;  // a shim that floods its socket must not hold the loop

Status unreadable() {
  return Status(Code::internal, "the pod's shim answered something unreadable");
}

bool is_plausible(const shim::Content& content, const Uid& uid) {
  if (const auto* ip = std::get_if<std::string>(&content)) return shim::is_plausible_address(*ip);
  if (const auto* pod = std::get_if<SandboxStatus>(&content)) return shim::is_plausible(*pod, uid);
  if (const auto* run = std::get_if<ContainerStatus>(&content)) return shim::is_plausible(*run);
  const auto* result = std::get_if<ExecResult>(&content);
  return !result || result->output.size() <= exec_output_bytes_max;
}

ShimLink::Answer outcome(shim::Response response) {
  switch (response.code) {
    case shim::AnswerCode::ok:
      return std::move(response.content);
    case shim::AnswerCode::not_found:
      return Status(Code::not_found, std::move(response.message));
    case shim::AnswerCode::invalid:
      return Status(Code::invalid, std::move(response.message));
    case shim::AnswerCode::unsupported:
      return Status(Code::method_not_allowed, std::move(response.message));
    case shim::AnswerCode::internal:
      break;
  }
  return Status(Code::internal, std::move(response.message));
}

}  // namespace

bool ShimLink::connect(const std::string& folder) {
  // The path of a socket is limited to 107 bytes. Using the folder's descriptor avoids this limit.
  Fd dir(open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!dir) return false;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  snprintf(address.sun_path, sizeof address.sun_path, "/proc/self/fd/%d/%s", dir.get(),
           shim::socket_file);
  Fd fd(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!fd || ::connect(fd.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0)
    return false;
  fd_ = std::move(fd);
  in_ = shim::FrameReader();
  out_.clear();
  return true;
}

void ShimLink::ask(shim::Call call, MonoTime deadline, Reply reply) {
  if (!fd_) return reply(Status(Code::unavailable, "the pod's shim is gone"));
  if (pending_.size() >= shim_requests_max || out_.size() > shim::frame_bytes_max)
    return reply(Status(Code::unavailable, "too many requests wait for the pod's shim"));
  if (++next_id_ == 0) ++next_id_;
  const std::string message = shim::encode(shim::Request{next_id_, std::move(call)});
  if (message.size() > shim::frame_bytes_max)
    return reply(Status(Code::invalid, "the container's specification is too large"));
  pending_[next_id_] = {std::move(reply), deadline};
  out_ += shim::frame_of(message);
}

bool ShimLink::transfer(const Exited& exited) {
  while (!out_.empty()) {
    ssize_t n = send(fd_.get(), out_.data(), out_.size(), MSG_NOSIGNAL);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0 && errno == EAGAIN) break;
    if (n < 0) return false;
    out_.erase(0, size_t(n));
  }
  for (int reads = 0; reads < reads_per_turn_max; ++reads) {
    char buffer[16 << 10];
    ssize_t n = read(fd_.get(), buffer, sizeof buffer);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0 && errno == EAGAIN) return true;
    if (n <= 0) return false;
    in_.feed({buffer, size_t(n)});
    for (std::string message; in_.next(message);) take(message, exited);
    if (in_.broken()) return false;
  }
  return true;
}

void ShimLink::take(const std::string& message, const Exited& exited) {
  shim::Response response;
  const bool usable = shim::decode(message, response) && is_plausible(response.content, uid_);
  if (usable && response.id == 0) {
    if (const auto* status = std::get_if<ContainerStatus>(&response.content)) exited(*status);
    return;
  }
  shim::Envelope envelope{response.id};
  if (!usable && !shim::decode(message, envelope)) return;
  if (auto asked = pending_.extract(envelope.id))
    asked.mapped().reply(usable ? outcome(std::move(response)) : unreadable());
}

void ShimLink::expire(MonoTime now) {
  std::vector<Reply> late;
  for (auto at = pending_.begin(); at != pending_.end();) {
    if (at->second.deadline > now) {
      ++at;
      continue;
    }
    late.push_back(std::move(at->second.reply));
    at = pending_.erase(at);
  }
  for (Reply& reply : late) reply(Status(Code::timeout, "the pod's shim did not answer in time"));
}

MonoTime ShimLink::next_deadline() const {
  MonoTime next = MonoTime::max();
  for (const auto& [id, pending] : pending_) next = std::min(next, pending.deadline);
  return next;
}

void ShimLink::fail_all() {
  fd_.reset();
  auto pending = std::move(pending_);
  pending_.clear();
  for (auto& [id, each] : pending) each.reply(Status(Code::unavailable, "the pod's shim is gone"));
}

}  // namespace shoal::runtime
