// The services of the images that the cluster stores.

#include "node/identity/credentials.hpp"
#include "node/images/blob_api.hpp"
#include "node/services/services.hpp"

namespace shoal::node {
namespace {

// An image must neither cause evictions nor stop the creation of objects.
uint64_t reserve_for_others(const Options& options, uint64_t disk_bytes) {
  const uint64_t for_state = options.disk_limits.soft.of(disk_bytes);
  uint64_t reserve = for_state;
  for (const auto* thresholds : {&options.resources.hard, &options.resources.soft})
    for (const auto& [signal, threshold] : *thresholds)
      if ((signal == agent::Signal::node_bytes && options.runtime != RuntimeChoice::simulated) ||
          (signal == agent::Signal::image_bytes && options.runtime == RuntimeChoice::cri))
        reserve = std::max(reserve, uint64_t(threshold.of(int64_t(disk_bytes))));
  return reserve + for_state / disk_pressure::return_part;
}

void send_to_member(const Parts& node, const cluster::Member& member, http::ClientRequest request,
                    std::function<void(Result<http::Response>)> done) {
  const auto endpoint = parse_endpoint(member.api);
  if (!endpoint.ok()) return done(endpoint.status());
  http::ClientOptions server;
  server.host = endpoint->host;
  server.port = endpoint->port;
  server.ca_pem = node.keys->trusted_pem();
  server.server_name = internal_server_name;
  server.certificate = node.certificates->client_certificate();
  node.proxy->send(std::move(server), std::move(request), std::move(done));
}

}  // namespace

Status open_images(Parts& node) {
  node.images = std::make_shared<ClusterImages>(
      ImagesSetup{.node = node.options.name,
                  .folder = node.options.data_dir + "/images",
                  .reserve = std::bind_front(reserve_for_others, std::cref(node.options)),
                  .view = node.view(),
                  .members = [&node] { return node.cluster->members(); },
                  .send = std::bind_front(send_to_member, std::cref(node))});
  return {};
}

Status add_image_api(Parts& node) {
  node.api->extensions =
      with_blob_api(node.api->extensions, node.images, node.system->blocking_pool());
  return {};
}

}  // namespace shoal::node
