#include <shoal/controller.hpp>

#include "website.capnp.hpp"

using namespace shoal;
using WebsiteChildren = sdk::Owns<core::ConfigMap, apps::Deployment, core::Service>;

// Describes what should exist. shoal calls it again whenever the object or a child changes.
void reconcile(const ::Website& site, sdk::Context<::Website, WebsiteChildren>& context) {
  // Services and labels allow no long names, and Services no dots.
  const std::string name = sdk::child_name(site.metadata.name);
  const sdk::Labels labels = {{"example.com/website", name}};
  context.child<core::ConfigMap>(name).data["index.html"] = site.spec.html;

  auto& deployment = context.child<apps::Deployment>(name).spec;
  deployment.replicas = site.spec.replicas;
  deployment.selector = meta::LabelSelector{.matchLabels = labels};
  deployment.template_.metadata.labels = labels;
  auto& volume = deployment.template_.spec.volumes.emplace_back();
  volume.name = "html";
  volume.configMap.emplace().name = name;
  auto& server = deployment.template_.spec.containers.emplace_back();
  server.name = "server";
  server.image = site.spec.image;
  auto& mount = server.volumeMounts.emplace_back();
  mount.name = "html";
  mount.mountPath = "/usr/share/nginx/html";

  auto& service = context.child<core::Service>(name).spec;
  service.selector = labels;
  service.ports.emplace_back().port = 80;

  const auto* running = context.observed<apps::Deployment>(name);
  context.status().readyReplicas = running ? running->status.readyReplicas : 0;
  context.status().url = "http://" + name + "." + site.metadata.namespace_ + ".svc";
}

int main(int argc, char** argv) {
  return sdk::run(argc, argv, "website", reconcile);
}
