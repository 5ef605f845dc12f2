#include "node/api/sessions/endpoint.hpp"

#include "actors/api/access/auth/caller.hpp"
#include "actors/api/access/request/errors.hpp"
#include "actors/api/server/answer.hpp"
#include "actors/controllers/external/framing.hpp"
#include "actors/runtime/services/skewed_clock.hpp"
#include "node/api/sessions/leads_actor.hpp"
#include "schema/base/metrics/metrics.hpp"

namespace shoal::sessions {
namespace {

class SessionEndpoint final : public api::Extensions {
 public:
  SessionEndpoint(std::shared_ptr<api::Extensions> others,
                  std::shared_ptr<const SessionsSetup> setup, const Clock& clock)
      : others_(std::move(others)), setup_(std::move(setup)), clock_(clock) {}

  bool serve(const api::Call& call, const std::shared_ptr<http::Exchange>& exchange) override {
    if (!api::is_controller_session(call.target)) return others_->serve(call, exchange);
    if (const Status status = open(call, exchange); !status.ok())
      api::respond(*exchange, api::status_answer(status, {}));
    return true;
  }
  void add_to_document(const api::Call& call, api::Answer& answer) const override {
    others_->add_to_document(call, answer);
    if (answer.content_type != metrics::content_type) return;
    controllers::MetricSamples all;
    const auto links = setup_->totals->links.get();
    for (const auto& each : *links)
      if (const auto link = each.lock(); link && !link->closed())
        std::ranges::copy(*link->metrics.get(), std::back_inserter(all));
    answer.body += controllers::print_samples(std::move(all));
  }

 private:
  Status open(const api::Call& call, const std::shared_ptr<http::Exchange>& exchange) {
    const http::Request& request = *call.request;
    if (call.method != "GET") return api::method_not_allowed();
    if (http::wanted_upgrade(request) != external::upgrade_protocol)
      return api::bad_request(
          "a session needs HTTP/1.1 with the headers Connection: Upgrade and Upgrade: " +
          std::string(external::upgrade_protocol));
    // A client certificate takes precedence over a token.
    auto access = access_of(
        call.caller, request.peer ? "" : api::bearer_token(request.headers.find("authorization")),
        request.peer ? request.peer->not_after : WallTime::max(), *setup_->controllers->tokens,
        true_clock_of(clock_).wall());
    OpenSession open{call.target.name, ++setup_->totals->opened, std::move(access),
                     request.remote_address, exchange};
    if (setup_->leads_actor.send(std::move(open)) == Delivery::accepted) return {};
    return {Code::too_many_requests, "this node has too many new sessions; try again"};
  }

  const std::shared_ptr<api::Extensions> others_;
  const std::shared_ptr<const SessionsSetup> setup_;
  const Clock& clock_;
};

}  // namespace

ActorSpec sessions_tree(const std::shared_ptr<const SessionsSetup>& setup) {
  return supervisor("external", {}, {worker<LeadsActor>("leads", setup->leads_actor, setup)},
                    setup->supervisor);
}

std::shared_ptr<api::Extensions> with_sessions(std::shared_ptr<api::Extensions> others,
                                               std::shared_ptr<const SessionsSetup> setup,
                                               const Clock& clock) {
  return std::make_shared<SessionEndpoint>(std::move(others), std::move(setup), clock);
}

void notify_sessions(const SessionsSetup& setup, const store::ResourceFilter& changed) {
  static const uint16_t place = store::ResourceFilter::bit_of(controllers_prefix);
  if (changed.has(place)) (void)setup.leads_actor.send(Changed{});
}

}  // namespace shoal::sessions
