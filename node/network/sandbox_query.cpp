#include "node/network/sandbox_query.hpp"

namespace shoal::network {
namespace {

constexpr Duration brief_wait = 100ms;
// Longer than the process runtime waits for a shim, so that one pod cannot fail the whole list.
constexpr Duration list_timeout = 35s;

Result<std::vector<Sandbox>> running_sandboxes(
    const Result<std::vector<runtime::SandboxStatus>>& all) {
  if (!all.ok()) return all.status();
  std::vector<Sandbox> running;
  for (const auto& each : *all)
    if (each.ready) running.push_back({each.ip, each.uid, each.pod_namespace, each.name});
  return running;
}

}  // namespace

bool SandboxQuery::has_result() const {
  return is_open() &&
         (answer_.wait_for(0s) == std::future_status::ready || clock_.mono() > deadline_);
}

std::optional<Result<std::vector<Sandbox>>> SandboxQuery::poll(const PodRoutes& routes) {
  if (!is_open()) {
    const auto promise = std::make_shared<std::promise<Result<std::vector<Sandbox>>>>();
    answer_ = promise->get_future();
    routes_ = routes;
    deadline_ = clock_.mono() + list_timeout;
    const Reply<std::vector<runtime::SandboxStatus>> reply(
        [promise](const auto& all) { promise->set_value(running_sandboxes(all)); });
    ask(runtime_, runtime::ListSandboxes{reply});
    answer_.wait_for(brief_wait);
  }
  if (!has_result()) return std::nullopt;
  auto answer = std::move(answer_);
  if (answer.wait_for(0s) != std::future_status::ready)
    return Status(Code::timeout, "the container runtime does not answer");
  auto all = answer.get();
  if (all.ok())
    std::erase_if(*all, [&](const Sandbox& each) {
      const uint32_t ip = parse_ipv4(each.ip).value_or(0);
      return routes.interface_of(ip) != routes_.interface_of(ip);
    });
  return all;
}

}  // namespace shoal::network
