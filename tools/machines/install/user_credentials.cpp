#include "tools/machines/install/creation_steps.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "schema/base/escaping.hpp"
#include "schema/base/files.hpp"
#include "schema/base/sha256.hpp"
#include "tools/client/api_client.hpp"
#include "tools/machines/install/user_kubeconfig.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::install {
namespace {

constexpr Duration api_address_patience = std::chrono::seconds(15);
constexpr int exit_key_of_user = 3;  // of `shoal backup key`

Status try_api(const std::string& kubeconfig) {
  const auto reply = client::send_once({kubeconfig}, {.target = "/readyz", .timeout = 3s});
  return reply.ok() ? Status() : Status(Code::unavailable, reply.failure());
}

// Behind NAT, the workstation reaches a node only at the address that ssh uses.
Result<std::string> working_kubeconfig(remote::Machine& first, const CreateRequest& request,
                                       const ProgressCallback& say, health::Verdict& verdict) {
  SHOAL_ASSIGN(const auto usual, first.run("shoal kubeconfig"));
  const Status tried = retry(request.api_host.empty() ? Duration() : api_address_patience,
                             [&] { return try_api(usual); });
  if (tried.ok()) return usual;
  bool reaches_node = false;
  if (const auto host = first.host(); host.ok()) {
    const auto other = first.run("shoal kubeconfig --server " + shell_quoted(*host));
    reaches_node = other.ok() && try_api(*other).ok();
    if (reaches_node && request.api_host.empty()) return other;
  }
  SHOAL_ASSIGN(const auto access, client::access_of(usual, ""));
  say(
      fmt::format("warning: the cluster runs, but this machine cannot reach its API at {}:{} ({}). "
                  "Check the DNS name, the routes and the firewalls on the way",
                  access.host, access.port, tried.message()));
  // The DNS record of a name may only be missing.
  const bool address_fails = reaches_node && parse_ipv4(request.api_host);
  verdict.add(health::Area::address,
              address_fails ? health::CheckState::failed : health::CheckState::unknown,
              access.host +
                  " does not serve the machine on which `shoal create` runs. Check DNS, routes and "
                  "firewalls. In a cloud, an address needs --api-address-command.");
  return usual;
}

// `shoal join` does this for other nodes, but has no credentials on a worker.
void note_destination(const std::string& kubeconfig, const CreatedNode& worker,
                      const ProgressCallback& say) {
  const std::string patch =
      fmt::format(R"({{"metadata":{{"annotations":{{"shoal.dev/ssh":{}}}}}}})",
                  local::json_quoted(worker.destination));
  const client::Request request{
      .method = "PATCH", .target = "/api/v1/nodes/" + worker.name, .body = patch, .timeout = 5s};
  if (client::send_once({kubeconfig}, request).ok()) return;
  say(
      fmt::format("warning: the cluster has not recorded how to log in to {}; name {} for `shoal "
                  "upgrade apply`",
                  worker.name, worker.destination));
}

Status save_recovery_key(remote::Machine& first, const std::string& kubeconfig,
                         CreatedCluster& cluster) {
  SHOAL_ASSIGN(const auto key, first.attempt("shoal backup key"));
  if (key.exit_code == exit_key_of_user) return {};
  if (key.exit_code != 0)
    return {Code::internal, "cannot get the recovery key: " + key.complaint()};
  const std::string path =
      std::filesystem::path(kubeconfig).replace_filename(cluster.context + ".recovery-key");
  // Older backups may still need an earlier key.
  if (const auto earlier = read_file(path); !earlier.empty() && earlier != key.out)
    SHOAL_TRY(write_private_file(path + "." + sha256_hex(earlier).substr(0, 8), earlier));
  SHOAL_TRY(write_private_file(path, key.out));
  cluster.recovery_key_file = path;
  return {};
}

}  // namespace

Status write_user_credentials(remote::Machine& first, const CreateRequest& request,
                              const ProgressCallback& say, CreatedCluster& cluster) {
  cluster.context = fmt::format("{}{:.8}", context_prefix, cluster.id);
  SHOAL_ASSIGN(const auto issued, working_kubeconfig(first, request, say, cluster.verdict));
  SHOAL_ASSIGN(const auto access, client::access_of(issued, ""));
  cluster.server = fmt::format("https://{}:{}", access.host, access.port);
  SHOAL_TRY(add_to_kubeconfig(request.kubeconfig, issued, cluster.context));
  SHOAL_TRY(save_recovery_key(first, request.kubeconfig, cluster));
  for (const auto& node : cluster.nodes)
    if (node.worker) note_destination(issued, node, say);
  say("making a backup");
  if (const auto made = first.run("shoal backup now"); !made.ok())
    say("warning: " + made.status().message());
  return {};
}

}  // namespace shoal::install
