#include "cluster-tests/sim/harness/rollouts.hpp"

#include <algorithm>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "cluster-tests/sim/harness/api_wire.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/apps/apps.hpp"

namespace shoal::sim {
namespace {

constexpr Duration mind_lasts_max = 12s;
constexpr Duration requeue_after = 500ms;
constexpr int32_t replicas_max = 4;
constexpr int found = 200, missing = 404;
constexpr const char* namespace_ = "apps";
constexpr const char* deployments = "/apis/apps/v1/namespaces/apps/deployments";

// The manifest of a Deployment. The same text is used to create and to update it.
std::string manifest(const std::string& name, const DesiredState& desired) {
  const std::string labels = R"("labels":{"app":")" + name + R"("})";
  return R"({"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":")" + name +
         R"("},"spec":{"replicas":)" + std::to_string(desired.replicas) +
         R"(,"selector":{"matchLabels":{"app":")" + name + R"("}},"template":{"metadata":{)" +
         labels +
         R"(},"spec":{"terminationGracePeriodSeconds":1,"containers":[{"name":"app","image":")" +
         desired.image + R"(","command":["serve"]}]}}}})";
}

const json::Value* at(const json::Value* tree, std::initializer_list<std::string_view> path) {
  for (const auto key : path) tree = tree ? tree->find(key) : nullptr;
  return tree;
}

bool is_as_desired(const json::Value& deployment, const DesiredState& desired) {
  const auto* replicas = at(&deployment, {"spec", "replicas"});
  const auto* containers = at(&deployment, {"spec", "template", "spec", "containers"});
  return replicas && replicas->is_integer() && replicas->integer() == desired.replicas &&
         containers && containers->is_array() && !containers->elements().empty() &&
         at(&containers->elements().front(), {"image"})->text_or_empty() == desired.image;
}

WorkloadFacts workloads_in(const objects::View& view) {
  WorkloadFacts facts;
  for (const auto& one : view.list<apps::Deployment>(namespace_))
    facts.deployments.push_back({one->metadata.name, one->metadata.uid, one->metadata.generation,
                                 one->status.observedGeneration, one->status.replicas,
                                 one->status.updatedReplicas, one->status.availableReplicas});
  for (const auto& one : view.list<apps::ReplicaSet>(namespace_)) {
    const auto* owner = controllers::controller_of(one->metadata);
    facts.replica_sets.push_back({one->metadata.uid, owner ? owner->uid : ""});
  }
  // Finished pods stay for inspection.
  for (const auto& one : view.list<core::Pod>(namespace_))
    if (!controllers::is_finished(*one)) facts.pods.push_back(facts_of(*one));
  return facts;
}

}  // namespace

PodFacts facts_of(const core::Pod& pod) {
  const auto* owner = controllers::controller_of(pod.metadata);
  return {pod.metadata.name,
          pod.metadata.uid,
          owner ? owner->uid : "",
          pod.spec.nodeName,
          pod.spec.containers.empty() ? "" : pod.spec.containers.front().image,
          controllers::is_ready(pod),
          controllers::is_terminating(pod.metadata)};
}

Rollouts::Rollouts(SimCluster& cluster, size_t users) : cluster_(cluster) {
  for (size_t i = 0; i < users; ++i)
    users_.push_back(std::make_unique<User>(
        User{"web-" + std::to_string(i), std::nullopt, 0, Random(cluster.random().next())}));
}

Rollouts::~Rollouts() {
  for (size_t i = 0; i < cluster_.size(); ++i) cluster_.node(i).end();
}

void Rollouts::start() {
  send_until_done(cluster_, create_namespace(namespace_));
  for (auto& user : users_) decide(*user);
}

void Rollouts::decide(User& user) {
  if (!changing_) return;
  auto& random = user.random;
  const bool wants = !user.desired || random.below(4) > 0;
  user.desired =
      wants ? std::optional(DesiredState{static_cast<int32_t>(random.below(replicas_max + 1)),
                                         "app:v" + std::to_string(random.below(3))})
            : std::nullopt;
  ++changes_;
  retry_until_done(user, ++user.generation);
  cluster_.loop().after(Duration(static_cast<int64_t>(random.below(mind_lasts_max.count()) + 1)),
                        [this, &user] { decide(user); });
}

void Rollouts::retry_until_done(User& user, uint64_t generation) {
  if (generation != user.generation) return;
  SimNode* node = any_node(cluster_, user.random);
  if (!node) return check_later(user, generation);
  send_request(
      cluster_, *node, plain_request("GET", deployments + ("/" + user.deployment)),
      [this, &user, generation](const http::Response& seen) { compare(user, generation, seen); });
}

void Rollouts::compare(User& user, uint64_t generation, const http::Response& seen) {
  if (generation != user.generation) return;
  const std::string path = deployments + ("/" + user.deployment);
  if (seen.status == missing && user.desired)
    return ask(user, generation,
               plain_request("POST", deployments, manifest(user.deployment, *user.desired)));
  if (seen.status != found) return check_later(user, generation);
  if (!user.desired) return ask(user, generation, plain_request("DELETE", path));
  const auto tree = json::parse(seen.body.view());
  if (tree.ok() && is_as_desired(*tree, *user.desired)) return check_later(user, generation);
  ask(user, generation, plain_request("PATCH", path, manifest(user.deployment, *user.desired)));
}

void Rollouts::ask(User& user, uint64_t generation, http::Request request) {
  SimNode* node = any_node(cluster_, user.random);
  if (!node) return check_later(user, generation);
  send_request(cluster_, *node, std::move(request),
               [this, &user, generation](const http::Response&) { check_later(user, generation); });
}

// Checks even if all is well, because an unanswered request may still take effect.
void Rollouts::check_later(User& user, uint64_t generation) {
  cluster_.loop().after(requeue_after,
                        [this, &user, generation] { retry_until_done(user, generation); });
}

std::string Rollouts::unsettled() {
  const auto view = cluster_.newest_view();
  if (!view) return "no replica is up to date";
  DesiredStates desired_states;
  for (const auto& user : users_) desired_states[user->deployment] = user->desired;
  return sim::unsettled(desired_states, workloads_in(*view));
}

}  // namespace shoal::sim
