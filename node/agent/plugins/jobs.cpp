#include "node/agent/plugins/jobs.hpp"

#include "actors/net/http/grpc/grpc.hpp"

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

Jobs::Jobs(std::shared_ptr<IoLoop> loop, BlockingPool& pool, std::function<void()> wake)
    : loop_(std::move(loop)),
      pool_(pool),
      hand_in_([finished = finished_, wake = std::move(wake)](Finish finish) {
        std::lock_guard lock(finished->mutex);
        finished->all.push_back(std::move(finish));
        wake();
      }) {}

void Jobs::collect() {
  std::unique_lock lock(finished_->mutex);
  const auto all = std::exchange(finished_->all, {});
  lock.unlock();
  for (const Finish& finish : all) finish();
}

Task<Result<std::string>> Jobs::call(std::string socket, std::string method, std::string request,
                                     Duration timeout) const {
  const http::GrpcCall call{.host = socket,
                            .method = method,
                            .request = request,
                            .timeout = timeout,
                            .answer_bytes_max = response_bytes_max};
  auto answer = co_await http::call_grpc(loop_, call);
  const Status failure = answer.status();
  if (failure.code() == Code::not_found)
    co_return Status(Code::invalid, "cannot connect to " + socket + ": " + failure.message());
  if (!answer.ok()) co_return Status(Code::unavailable, failure.message());
  if (answer->code != http::GrpcCode::ok) co_return Status(outcome_of(answer->code), answer->error);
  co_return std::move(answer->response);
}

}  // namespace shoal::plugins
