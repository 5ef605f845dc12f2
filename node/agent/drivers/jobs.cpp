#include "node/agent/drivers/jobs.hpp"

#include "actors/net/grpc/grpc.hpp"

namespace shoal::plugins {
namespace {

constexpr size_t response_bytes_max = 1 << 20;

Code outcome_of(http::GrpcCode code) {
  using enum http::GrpcCode;
  for (const auto open : {cancelled, deadline_exceeded, resource_exhausted, aborted, unavailable})
    if (code == open) return Code::unavailable;
  return code == not_found ? Code::not_found : Code::invalid;
}

}  // namespace

Jobs::Jobs(std::function<void()> wake)
    : hand_in_([finished = finished_, wake = std::move(wake)](Finish finish) {
        std::lock_guard lock(finished->mutex);
        finished->all.push_back(std::move(finish));
        wake();
      }) {}

bool Jobs::start(std::function<Finish()> job) {
  return workers_.post("", [this, job = std::move(job)] { hand_in_(job()); });
}

void Jobs::collect() {
  std::unique_lock lock(finished_->mutex);
  const auto all = std::exchange(finished_->all, {});
  lock.unlock();
  for (const Finish& finish : all) finish();
}

Result<std::string> Jobs::call(const std::string& socket, const std::string& method,
                               const std::string& request, Duration timeout) const {
  if (closed_) return Status(Code::unavailable, "the call was cancelled");
  auto answer = http::call_grpc({.host = socket,
                                 .method = method,
                                 .request = request,
                                 .timeout = timeout,
                                 .answer_bytes_max = response_bytes_max,
                                 .cancelled = [this] { return closed_.load(); }});
  if (answer.status().code() == Code::not_found)
    return Status(Code::invalid, "cannot connect to " + socket + ": " + answer.status().message());
  if (!answer.ok()) return Status(Code::unavailable, answer.status().message());
  if (answer->code != http::GrpcCode::ok) return Status(outcome_of(answer->code), answer->error);
  return std::move(answer->response);
}

}  // namespace shoal::plugins
