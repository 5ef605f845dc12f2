#include "actors/api/aggregator/availability_actor.hpp"

#include "actors/api/writes/registry/write.hpp"
#include "schema/actor/poll_delay.hpp"
#include "schema/base/json/parse.hpp"

namespace shoal::aggregator {
namespace {

constexpr Duration check_every = 1s, recheck_available_after = 10s;
constexpr Duration outcome_timeout = 31s;  // more than a proposal takes
constexpr int discovery_tries = 3;         // one broken endpoint does not make an API unavailable

}  // namespace

Status AvailabilityActor::start() {
  send_later(Duration::zero(), CheckServers{});
  return {};
}

void AvailabilityActor::on(const ReadPath& m) {
  setup_.aggregator->read_as(m.caller, m.path,
                             [reply = m.reply](auto body) { reply.answer(std::move(body)); });
}

void AvailabilityActor::on(const CheckServers&) {
  send_later(poll_delay(context().now(), check_every), CheckServers{});
  const auto view = setup_.aggregator->view();
  const auto services = view.derived<ApiServices>();
  std::erase_if(checks_, [&](const auto& entry) {
    const bool gone = !services->remote.contains(entry.first) && !entry.second.running;
    if (gone) setup_.aggregator->set_discovered(entry.first, nullptr);
    return gone;
  });
  for (const auto& [name, api] : services->remote) {
    Check& check = checks_[name];
    if (check.running) continue;
    if (!check.api || check.api->spec != api->spec) check = {api};
    if (!find_server(*api, view, 0).ok()) {
      conclude(api, missing_server(*api, view), nullptr);
    } else if (context().now() >= check.due) {
      check.running = true;
      discover(api, discovery_tries);
    }
  }
  write_conditions();
}

// Passes null for a successful answer that is not JSON.
void AvailabilityActor::fetch(const Api& api, std::string path,
                              std::function<void(Result<json::Value>)> then) {
  const auto reply = reply_here<http::Response>(
      2 * discovery_timeout, [then](const Result<http::Response>& response) {
        if (!response.ok()) return then(response.status());
        if (response->status / 100 != 2)
          return then(Status(Code::unavailable, "bad status: " + std::to_string(response->status)));
        auto document = json::parse(response->body.view());
        then(document.ok() ? std::move(*document) : json::Value());
      });
  setup_.aggregator->fetch(*api, std::move(path), [reply](Result<http::Response> response) {
    reply.answer(std::move(response));
  });
}

void AvailabilityActor::discover(const Api& api, int tries_left) {
  const std::string path = "apis/" + api->spec.group + "/" + api->spec.version;
  fetch(api, "/" + path, [this, api, path, tries_left](const Result<json::Value>& list) {
    if (!list.ok() && tries_left > 1) return discover(api, tries_left - 1);
    if (!list.ok()) return conclude(api, failed_check(*api, list.status().message()), nullptr);
    const auto found =
        std::make_shared<Discovered>(convert_resources(*list, api->spec.group, api->spec.version));
    fetch(api, "/openapi/v3", [this, api, path, found](const Result<json::Value>& index) {
      const json::Value* paths = index.ok() ? index->find("paths") : nullptr;
      found->has_openapi = paths && paths->find(path);
      conclude(api, passed_check(), found);
    });
  });
}

void AvailabilityActor::conclude(const Api& api, Availability result,
                                 std::shared_ptr<const Discovered> discovered) {
  const Duration pause = result.available ? recheck_available_after : check_every;
  checks_[api->metadata.name] = {api, false, context().now() + pause, std::move(result)};
  setup_.aggregator->set_discovered(api->metadata.name, std::move(discovered));
}

void AvailabilityActor::write_conditions() {
  if (writes_pending_ > 0 || !setup_.is_leader()) return;
  const auto view = setup_.aggregator->view();
  const auto services = view.derived<ApiServices>();
  api::WriteContext write;
  write.caller = {"system:apiserver", "", {std::string(api::group_masters)}};
  write.manager.name = api::manager_server;
  write.now = context().wall();
  objects::Plan plan;
  for (const auto& api : services->unmarked_local)
    plan_condition(*api, local_availability(), write.now, plan);
  for (const auto& [name, api] : services->remote) {
    const Check& check = checks_[name];
    if (check.result && check.api->spec == api->spec)
      plan_condition(*api, *check.result, write.now, plan);
  }
  for (const auto& unit : plan.units) {
    auto planned = api::plan_operation(write, view, unit.operations.front());
    if (!planned.ok() || planned->unchanged) continue;
    planned->transaction.user = write.caller.user;
    ++writes_pending_;
    setup_.propose(
        std::move(planned->transaction),
        reply_here<store::Outcome>(outcome_timeout, [this](const auto&) { --writes_pending_; }));
  }
}

}  // namespace shoal::aggregator
