// `shoal rotate` replaces the key that encrypts Secrets, and the certificate authority.

#include <fmt/format.h>

#include <thread>

#include "actors/cluster/admin/requests.hpp"
#include "actors/cluster/rules/document_writer.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/machines/local/cluster.hpp"

namespace shoal::cli {
namespace {

constexpr Duration rotate_step_timeout = std::chrono::seconds(35);
constexpr Duration rotate_poll = std::chrono::milliseconds(200);

std::string_view rotation_phase(const keys::RotationStatus& status) {
  if (status.phase == keys::RotationPhase::distributing) return "Distributing";
  return status.phase == keys::RotationPhase::encrypting ? "Encrypting" : "Complete";
}

std::string data_key_text(const keys::RotationStatus& status) {
  return fmt::format("{:08x}", status.data_key);
}

std::string awaited_nodes(const keys::RotationStatus& status) {
  json::Writer out;
  out.begin_array();
  for (const auto& name : status.waits_for) out.text(name);
  out.end_array();
  return out.take();
}

std::string rotation_json(const keys::RotationStatus& status) {
  json::Writer out;
  out.begin_object();
  cluster::member(out, "dataKey", data_key_text(status));
  cluster::member(out, "phase", rotation_phase(status));
  out.plain_key("waitsFor");
  out.raw(awaited_nodes(status));
  cluster::member(out, "secretsCurrent", status.secrets_current);
  cluster::member(out, "secretsOutdated", status.secrets_outdated);
  cluster::member(out, "secretsUnreadable", status.secrets_unreadable);
  cluster::member(out, "nextCAStep", status.next_ca_step);
  cluster::member(out, "caBundle", status.ca_bundle);
  out.end_object();
  return out.take();
}

std::string_view authority_advice(const std::string& next_step) {
  if (next_step == "switch")
    return "the old one signs; the new one is trusted too\n\n"
           "Give all clients the new bundle (`shoal rotate ca bundle`) and restart pods that use\n"
           "the API. Then run `shoal rotate ca switch`.";
  if (next_step == "finish")
    return "the new one signs; the old one is still trusted\n\n"
           "Replace all client certificates, including kubeconfigs (`shoal kubeconfig`).\n"
           "Then run `shoal rotate ca finish`.";
  return "no rotation is in progress";
}

std::string rotation_text(const keys::RotationStatus& status) {
  auto text = fmt::format("data key    {} ({})\n", data_key_text(status), rotation_phase(status));
  if (!status.waits_for.empty())
    text += fmt::format("waits for   {}: start, upgrade or remove them\n", awaited_nodes(status));
  return text + fmt::format(
                    "Secrets     {} with this key, {} with older keys, {} with unknown keys\n"
                    "authority   {}\n",
                    status.secrets_current, status.secrets_outdated, status.secrets_unreadable,
                    authority_advice(status.next_ca_step));
}

Result<keys::RotationStatus> ask_rotation(link::ClientLink& link, const std::string& step) {
  auto answer = cluster::ask_node(link, keys::Rotate{step}, rotate_step_timeout);
  if (answer.ok()) return answer;
  const Code code = answer.status().code();
  if (code != Code::timeout && code != Code::unavailable) return answer.status();
  return Status(code, answer.status().message() +
                          "; a rotation that has begun continues, see `shoal rotate status`");
}

Status run_rotate(const Arguments& arguments) {
  std::string step;
  for (const auto& word : arguments.words()) step += (step.empty() ? "" : " ") + word;
  const bool reads = step == "status" || step == "ca bundle";
  const bool changes_ca =
      step == "ca start" || step == "ca switch" || step == "ca finish" || step == "all";
  if (!reads && !changes_ca && step != "data-key")
    return {Code::bad_request, "expected status, data-key, all, or ca with a step"};
  SHOAL_ASSIGN(const int timeout_s, arguments.number("timeout"));
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(timeout_s);
  SHOAL_ASSIGN(auto cluster, ClusterAccess::find(arguments));
  const bool on_node = !cluster.is_remote() && (cluster.local_record() || !arguments.has("node") ||
                                                arguments.get("node") == cluster.own_node());
  if (step == "all" && !on_node)
    return {Code::conflict,
            "`shoal rotate all` ends every kubeconfig, including the one in use; run it as root on "
            "a node, without KUBECONFIG and --node"};
  SHOAL_ASSIGN(auto link, cluster.link(arguments.get("node")));
  SHOAL_ASSIGN(auto status, ask_rotation(*link, reads ? "status" : step));
  const auto pending = [&] { return !reads && status.phase != keys::RotationPhase::complete; };
  while (pending() && std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(rotate_poll);
    SHOAL_ASSIGN(status, ask_rotation(*link, "status"));
  }
  if (arguments.json())
    print(rotation_json(status) + "\n");
  else
    print(step == "ca bundle" ? status.ca_bundle : rotation_text(status));
  if (changes_ca && cluster.local_record())
    SHOAL_TRY(local::refresh_kubeconfig(*cluster.local_record()));
  if (!pending() || timeout_s == 0) return {};
  return {Code::timeout, "the rotation is not complete yet; it continues in the background"};
}

}  // namespace

Command rotate_command() {
  return {
      "rotate",
      "(status | data-key | all | ca (start | bundle | switch | finish)) [-o json]",
      "Replaces the key that encrypts Secrets, or the certificate authority",
      "No node has to be restarted. Nodes that are down get the new keys when they return.\n\n"
      "  shoal rotate status      shows the progress, and the next step\n"
      "  shoal rotate data-key    creates a new key and encrypts all Secrets with it\n\n"
      "The authority and the key of service account tokens are replaced in three steps, so\n"
      "that clients can follow:\n\n"
      "  shoal rotate ca start    creates a new authority and a new data key\n"
      "  shoal rotate ca bundle   prints the certificates that clients must trust\n"
      "  shoal rotate ca switch   signs with the new authority; clients need the bundle first\n"
      "  shoal rotate ca finish   refuses the old certificates and tokens\n\n"
      "If a machine was stolen, remove it (`shoal raft remove`). Then run this on a node:\n\n"
      "  shoal rotate all         replaces every key at once; all clients need new credentials\n\n"
      "See docs/how-to/key-rotation.md.\n",
      with_cluster_options(
          {node_option(),
           {"timeout", "SECONDS", "how long to wait for the Secrets; 0: do not wait", "300"}}),
      run_rotate};
}

}  // namespace shoal::cli
