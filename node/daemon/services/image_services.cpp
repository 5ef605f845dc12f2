// The services of the images that the cluster stores.

#include "node/daemon/services/services.hpp"
#include "node/identity/credentials.hpp"
#include "node/runtime/images/blob_api.hpp"
#include "node/runtime/images/worker_blobs.hpp"

namespace shoal::daemon {
namespace {

// An image must neither cause evictions nor stop the creation of objects.
uint64_t reserve_for_others(const options::Options& options, uint64_t disk_bytes) {
  const uint64_t for_state = options.disk_limits.soft.of(disk_bytes);
  uint64_t reserve = for_state;
  for (const auto* thresholds : {&options.resources.hard, &options.resources.soft})
    for (const auto& [signal, threshold] : *thresholds)
      if ((signal == agent::Signal::node_bytes &&
           options.runtime != options::RuntimeChoice::simulated) ||
          (signal == agent::Signal::image_bytes && options.runtime == options::RuntimeChoice::cri))
        reserve = std::max(reserve, uint64_t(threshold.of(int64_t(disk_bytes))));
  return reserve + for_state / disk_pressure::return_part;
}

Result<images::BlobChunk> chunk_in(const Result<http::Response>& response) {
  if (!response.ok()) return Status(Code::unavailable, "it does not answer");
  if (response->status == 200) return images::BlobChunk{response->body};
  if (response->status == 404) return Status(Code::not_found, "it does not have it");
  return Status(Code::unavailable, "it answers with status " + std::to_string(response->status));
}

void read_from_replica(const Parts& node, const cluster::Member& source,
                       const images::BlobRange& range, const Reply<images::BlobChunk>& reply) {
  const auto endpoint = options::parse_endpoint(source.api);
  if (!endpoint.ok()) return reply.answer(endpoint.status());
  http::ClientOptions server;
  server.host = endpoint->host;
  server.port = endpoint->port;
  server.ca_pem = node.keys->trusted_pem();
  server.server_name = identity::internal_server_name;
  server.certificate = node.certificates->client_certificate();
  const std::string url = images::blob_url(range.owner, range.digest, range.size, range.offset) +
                          (range.check ? "&check=1" : "");
  node.proxy->send(std::move(server), {.target = url, .timeout = images::chunk_timeout},
                   [reply](const Result<http::Response>& got) { reply.answer(chunk_in(got)); });
}

void read_through_upstream(const Parts& node, const cluster::Member& source,
                           const images::BlobRange& range, const Reply<images::BlobChunk>& reply) {
  node.cluster->ask_upstream(
      images::images_target,
      to_remote(images::ImagesMail(images::ReadBlob{source.name, range, reply})),
      images::chunk_timeout);
}

}  // namespace

Status open_images(Parts& node) {
  const auto read = node.state->self().worker ? read_through_upstream : read_from_replica;
  node.images = std::make_shared<images::ClusterImages>(
      images::ImagesSetup{.node = node.options.name,
                          .folder = node.options.data_dir + "/images",
                          .reserve = std::bind_front(reserve_for_others, std::cref(node.options)),
                          .view = node.view(),
                          .members = [&node] { return node.cluster->members(); },
                          .read = std::bind_front(read, std::cref(node))});
  return {};
}

Status add_image_api(Parts& node) {
  node.api->extensions =
      images::with_blob_api(node.api->extensions, node.images, node.system->blocking_pool());
  node.cluster->serve_workers(images::images_target,
                              images::blob_service(node.images, node.system->blocking_pool()));
  return {};
}

}  // namespace shoal::daemon
