#include "actors/controllers/ingress/ingress.hpp"

#include "actors/routing/annotations.hpp"
#include "actors/routing/serving_nodes.hpp"
#include "actors/routing/table.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using routing::serving_address;

void enqueue_all(const ObjectChange&, const objects::View& view, std::vector<ObjectName>& out) {
  for (const auto& each : view.list<networking::Ingress>(""))
    out.push_back({&objects::View::kind_of<networking::Ingress>(), each->metadata.namespace_,
                   each->metadata.name});
}

void enqueue_for_node(const ObjectChange& seen, const objects::View& view,
                      std::vector<ObjectName>& out) {
  if (serving_address(seen.before) != serving_address(seen.after)) enqueue_all(seen, view, out);
}

// A label of the namespace allows all regular expressions.
void enqueue_for_namespace_label(const ObjectChange& seen, const objects::View& view,
                                 std::vector<ObjectName>& out) {
  for (const auto& each : view.list<networking::Ingress>(seen.metadata().name))
    out.push_back({&objects::View::kind_of<networking::Ingress>(), each->metadata.namespace_,
                   each->metadata.name});
}

// The Secret may hold passwords.
void enqueue_for_secret(const ObjectChange& seen, const objects::View& view,
                        std::vector<ObjectName>& out) {
  const auto& secret = seen.metadata();
  for (const auto& each : view.list<networking::Ingress>(secret.namespace_)) {
    const auto access = routing::read_annotations(each->metadata).rule.access;
    if (access && access->basic_auth && access->basic_auth->secret == secret.name)
      out.push_back(
          {&objects::View::kind_of<networking::Ingress>(), secret.namespace_, each->metadata.name});
  }
}

}  // namespace

IngressController::Observed IngressController::observe(const objects::View& view,
                                                       const ObjectName& object) {
  const auto nodes = view.derived<routing::ServingNodes>();
  if (!nodes->exist) return {};
  const auto hosts = routing::Hosts::of(view);
  const auto served = hosts->ingresses.find(object.path());
  if (served == hosts->ingresses.end()) return {};
  Observed observed{view.get<networking::Ingress>(object.namespace_, object.name), nodes->published,
                    served->second};
  const auto report = routing::Table::of(view)->ingress_report(object.path());
  observed.problems.insert(observed.problems.end(), report.ignored.begin(), report.ignored.end());
  observed.closed = report.closed;
  if (report.basic_auth)
    if (const auto users = routing::read_users(view, *report.basic_auth); !users.ok())
      observed.closed.push_back("All requests for this Ingress get status 503, because " +
                                users.status().message());
  const auto* acme = observed.ingress->metadata.annotations.get(routing::acme_annotation);
  if (acme && *acme == "true") return observed;  // the issuer reports about its Secrets
  for (const auto& tls : observed.ingress->spec.tls)
    if (!tls.secretName.empty() && !view.get<core::Secret>(object.namespace_, tls.secretName))
      observed.problems.push_back("The Secret " + tls.secretName + " does not exist");
  return observed;
}

objects::Plan IngressController::reconcile(const Observed& observed, const Inputs&) {
  objects::Plan plan;
  if (!observed.ingress) return plan;
  for (const auto& why : observed.closed) plan.reports.push_back({true, "RouteClosed", why});
  for (const auto& problem : observed.problems)
    plan.reports.push_back({true, "PartlyIgnored", problem});
  auto next = *observed.ingress;
  next.status = {};
  for (const auto& ip : observed.addresses) next.status.loadBalancer.ingress.emplace_back().ip = ip;
  if (next.status != observed.ingress->status)
    plan.units.push_back(objects::unit_of(objects::update_status_of(std::move(next)),
                                          "publish the addresses of nodes"));
  return plan;
}

std::vector<Watch> IngressController::watches() {
  return {watch<core::Node>(enqueue_for_node), watch<networking::IngressClass>(enqueue_all),
          watch<core::Secret>(enqueue_for_secret),
          watch<core::Namespace>(enqueue_for_namespace_label)};
}

}  // namespace shoal::controllers
