#include "actors/cluster/worker/requests.hpp"

#include "actors/cluster/feed/receiver.hpp"
#include "actors/cluster/rules/worker_answers.hpp"

namespace shoal::cluster {

link::PeerLimits link_limits_of(const Member& worker) {
  // The largest request is the Poll that opens a session of the feed.
  constexpr size_t poll_bytes_max = feed::held_max * sizeof(uint64_t), header_bytes_max = 64u << 10;
  const size_t nodes = worker.simulated_nodes;
  return {.frame_bytes_max = std::max(poll_bytes_max, answer_bytes_max(worker)) + header_bytes_max,
          .bytes_per_second = (16u << 20) + nodes * (32u << 10),
          .messages_per_second = 5000 + nodes * 10};
}

void WorkerRequests::serve(std::string_view target, WorkerService service) {
  Lock lock(mutex_);
  services_[std::string(target)] = std::move(service);
}

void WorkerRequests::take(const Member& from, const std::string& target, RemoteMessage request) {
  const Sender sender{from.name, target};
  const size_t bytes = request.bytes.size();
  const auto service = admit(sender, bytes);
  if (!service.ok()) return request.reply.answer(service.status());
  request.reply = Reply<Bytes>(
      [weak = weak_from_this(), sender, bytes, reply = request.reply](Result<Bytes> answer) {
        if (const auto self = weak.lock()) self->release(sender, bytes);
        reply.answer(std::move(answer));
      });
  (*service)(from, std::move(request));
}

Result<WorkerService> WorkerRequests::admit(const Sender& sender, size_t bytes) {
  Lock lock(mutex_);
  const auto service = services_.find(sender.second);
  if (service == services_.end())
    return Status(Code::unavailable, "this node does not serve these requests of workers");
  Load& load = waiting_[sender];
  if (load.requests >= worker_requests_max || load.bytes + bytes > worker_request_bytes_max) {
    if (load.requests == 0) waiting_.erase(sender);
    return Status(Code::too_many_requests,
                  "worker " + sender.first + " has too many open requests");
  }
  ++load.requests;
  load.bytes += bytes;
  return service->second;
}

void WorkerRequests::release(const Sender& sender, size_t bytes) {
  Lock lock(mutex_);
  Load& load = waiting_.at(sender);
  load.bytes -= bytes;
  if (--load.requests == 0) waiting_.erase(sender);
}

void UpstreamRequests::ask(std::string_view target, RemoteMessage request, Duration deadline) {
  Lock lock(mutex_);
  const NodeName to = upstream_;
  const uint64_t number = ++asked_;
  if (!to.empty()) open_[number] = request.reply;
  lock.unlock();
  if (to.empty())
    return request.reply.answer(Status(Code::unavailable, "this worker reaches no replica"));
  request.reply = Reply<Bytes>([weak = weak_from_this(), number](Result<Bytes> answer) {
    const auto self = weak.lock();
    if (!self) return;
    Lock held(self->mutex_);
    const auto open = self->open_.extract(number);
    held.unlock();
    if (open) open.mapped().answer(std::move(answer));
  });
  cluster_->request(to, target, std::move(request), worker_lane, deadline);
}

void UpstreamRequests::set_upstream(const NodeName& upstream) {
  Lock lock(mutex_);
  const NodeName before = std::exchange(upstream_, upstream);
  if (before == upstream) return;
  const auto abandoned = std::exchange(open_, {});
  lock.unlock();
  for (const auto& [number, reply] : abandoned)
    reply.answer(Status(Code::unavailable, "this worker has left the replica " + before));
}

}  // namespace shoal::cluster
