// `shoal support-bundle` collects the state and the logs of a cluster in one archive.

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "actors/net/http/uri.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/api/time.hpp"
#include "tools/cli/api_session.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/machine_options.hpp"
#include "tools/machines/local/launch.hpp"
#include "tools/machines/local/network.hpp"
#include "tools/operations/support/redactor.hpp"

namespace shoal::cli {
namespace {

constexpr Duration bundle_step_timeout = std::chrono::seconds(20);
constexpr size_t bundle_file_bytes_max = 16 << 20;
constexpr int bundle_pages_max = 200;  // of 500 objects
constexpr size_t bundle_nodes_max = 20;

// clang-format off
constexpr const char* bundle_lists[] = {
    "api/v1/nodes", "api/v1/namespaces", "api/v1/pods", "api/v1/services", "api/v1/events",
    "api/v1/persistentvolumes", "api/v1/persistentvolumeclaims", "apis/apps/v1/deployments",
    "apis/apps/v1/statefulsets", "apis/apps/v1/daemonsets", "apis/apps/v1/replicasets",
    "apis/batch/v1/jobs", "apis/batch/v1/cronjobs", "apis/policy/v1/poddisruptionbudgets",
    "apis/discovery.k8s.io/v1/endpointslices", "apis/networking.k8s.io/v1/ingresses",
    "apis/networking.k8s.io/v1/networkpolicies", "apis/storage.k8s.io/v1/storageclasses",
    "apis/gateway.networking.k8s.io/v1/gateways", "apis/gateway.networking.k8s.io/v1/httproutes",
    "apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
    "apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations",
    "apis/gateway.networking.k8s.io/v1/grpcroutes", "apis/apiregistration.k8s.io/v1/apiservices"};

// No script may print the command lines or the environment of processes.
constexpr std::pair<const char*, const char*> bundle_scripts[] = {
    {"shoald.log", "journalctl -u shoal -n 20000 --no-pager -o short-iso"},
    {"containerd.log", "journalctl -u containerd -n 5000 --no-pager -o short-iso | "
                       "grep -E 'level=(warn|error|fatal)' | grep -vi exec"},
    {"kernel.log", "dmesg | tail -n 500"},
    {"doctor.txt", "shoal doctor"},
    {"shoald.conf", "cat /etc/shoal/shoald.conf"},
    {"machine.txt", "uname -a; date -u; cat /etc/os-release /proc/loadavg /proc/meminfo; "
                    "df -h; df -i; dpkg-query -W shoal containerd haproxy nftables; "
                    "systemctl show shoal containerd -p Id,ActiveState,SubState,NRestarts"},
    {"network.txt", "ip address; ip route; cat /etc/resolv.conf; ls /etc/cni/net.d; "
                    "nft list ruleset"}};
// clang-format on

// A part that cannot be collected is noted, but does not fail the command: a bundle matters most
// when the cluster is broken.
struct SupportBundle {
  std::map<std::string, std::string> texts;  // by path; redacted when they are written
  std::map<std::string, std::string> lists;  // JSON that is redacted already
  std::vector<std::string> problems;
  support::Redactor redactor;

  void note(const std::string& part, const Status& status) {
    problems.push_back(part + ": " + status.message());
    say("warning: " + problems.back());
  }
  void add(const std::string& path, const Result<std::string>& text) {
    if (!text.ok()) return note(path, text.status());
    texts[path] = text->substr(text->size() - std::min(text->size(), bundle_file_bytes_max));
  }
  void add(const std::string& path, const Result<remote::Finished>& run) {
    add(path, run.ok() ? Result<std::string>(run->out + run->err) : run.status());
  }
};

void collect_commands(const Arguments& arguments, SupportBundle& bundle) {
  std::error_code ignored;
  const std::string self = std::filesystem::read_symlink("/proc/self/exe", ignored);
  for (std::vector<std::string> words : std::vector<std::vector<std::string>>{
           {"status"}, {"raft", "status"}, {"upgrade", "status"}, {"backup", "list"}, {"tree"}}) {
    const std::string path = "cluster/" + words[0] + ".txt";
    words.insert(words.begin(), self);
    for (const std::string flag : {"kubeconfig", "context", "data-dir", "config", "at", "name"})
      if (arguments.has(flag)) words.push_back("--" + flag + "=" + arguments.get(flag));
    bundle.add(path, remote::run_program(words, {bundle_step_timeout}));
  }
}

// The first page needs no leader.
Status visit_list(ApiSession& session, const std::string& list,
                  const std::function<bool(json::Value)>& visit) {
  std::string query = "resourceVersion=0";
  for (int page = 0; page < bundle_pages_max; ++page) {
    SHOAL_ASSIGN(const auto body, session.send("GET", "/" + list + "?limit=500&" + query));
    SHOAL_ASSIGN(const auto answer, json::parse(body, {.size_max_bytes = body.size()}));
    for (const auto& item : json::list_at(answer, "items"))
      if (!visit(item)) return {Code::too_large, "only the first objects are included"};
    const std::string next = json::text_at(json::at(answer, "metadata"), "continue");
    if (next.empty()) return {};
    query = "continue=" + http::percent_encode(next, false);
  }
  return {Code::too_large, "only the first objects were read"};
}

void collect_objects(ApiSession& session, SupportBundle& bundle) {
  const Status learned = visit_list(session, "api/v1/secrets", [&](const json::Value& secret) {
    bundle.redactor.learn(secret);
    return true;
  });
  if (!learned.ok()) bundle.note("logs are not searched for the values of Secrets", learned);
  for (const std::string list : bundle_lists) {
    std::string items;
    const Status status = visit_list(session, list, [&](json::Value item) {
      bundle.redactor.object(item);
      if (!items.empty()) items += ",\n";
      json::print_pretty(item, items);
      return items.size() < bundle_file_bytes_max;
    });
    const std::string path = "objects" + list.substr(list.rfind('/')) + ".json";
    if (status.ok() || !items.empty()) bundle.lists[path] = "[" + items + "]\n";
    if (!status.ok() && status.code() != Code::not_found) bundle.note(path, status);
  }
}

void collect_node_pages(client::Access access, const client::Peer& peer, SupportBundle& bundle) {
  const std::string folder = "nodes/" + peer.name + "/";
  // The API port of a worker leads to a replica, so its pages come from its kubelet port.
  const bool worker = peer.role == "Worker";
  const std::string prefix = worker ? "/api/v1/nodes/" + peer.name + "/proxy/" : "/";
  if (!worker && !split_address(peer.address, access.host, access.port).ok()) return;  // a witness
  if (const Status reached = local::reach(access.host); !reached.ok())
    return bundle.note(folder, reached);
  client::ApiClient node(client::client_options(access));
  using Pages = std::vector<std::string>;
  for (const auto& page :
       worker ? Pages{"healthz", "metrics"} : Pages{"version", "readyz", "metrics"}) {
    const auto response = node.send({.target = prefix + page + (page == "readyz" ? "?verbose" : ""),
                                     .timeout = bundle_step_timeout});
    if (response.status == 0) return bundle.note(folder + page + ".txt", response.error());
    bundle.add(folder + page + ".txt", Result<std::string>(response.body));
  }
}

// An empty destination is this machine.
void collect_machine(const std::string& name, const std::string& destination,
                     const remote::SshOptions& ssh, SupportBundle& bundle) {
  say("reading the logs of " + name);
  std::unique_ptr<remote::Machine> machine;
  if (!destination.empty()) {
    auto connected = remote::Machine::connect(destination, ssh);
    if (!connected.ok()) return bundle.note("the logs of " + name, connected.status());
    machine = std::move(*connected);
  }
  for (const auto& [file, commands] : bundle_scripts) {
    const std::string script = std::string("set +e; ") + commands;
    bundle.add(fmt::format("nodes/{}/{}", name, file),
               machine ? machine->attempt(script, {bundle_step_timeout})
                       : remote::run_program({"sh", "-c", script}, {bundle_step_timeout}));
  }
}

void collect_machines(const Arguments& arguments, Result<ClusterAccess>& cluster,
                      const std::vector<client::Peer>& peers, SupportBundle& bundle) {
  remote::SshOptions ssh = ssh_options_of(arguments);
  for (const auto& destination : arguments.words()) {
    std::string name = destination.substr(destination.find_last_of("@/") + 1);
    collect_machine(name, destination, ssh, bundle);
  }
  if (cluster.ok() && cluster->local_record()) {
    for (const auto& node : cluster->local_record()->plan.nodes)
      bundle.add("nodes/" + node.name + "/shoald.log",
                 remote::run_program({"tail", "-n", "20000", local::node_log(node)}));
    return;
  }
  const std::string own = cluster.ok() ? cluster->own_node() : "";
  if (!own.empty() || (!cluster.ok() && access("/etc/shoal", F_OK) == 0))
    collect_machine(own.empty() ? "localhost" : own, "", ssh, bundle);
  if (!arguments.words().empty() || arguments.has("no-ssh")) return;
  ssh.options.push_back("BatchMode=yes");
  for (const auto& peer : peers) {
    std::string host;
    uint16_t port = 0;
    if (peer.name != own && split_address(peer.address, host, port).ok())
      collect_machine(peer.name, "root@" + host, ssh, bundle);
  }
}

// The pages of nodes come last, because reaching a local cluster changes the network namespace.
void collect_bundle(const Arguments& arguments, Result<ClusterAccess>& cluster,
                    SupportBundle& bundle) {
  if (cluster.ok()) collect_commands(arguments, bundle);
  const auto call = cluster.ok() ? cluster->api() : cluster.status();
  auto session = call.ok() ? ApiSession::open(arguments) : call.status();
  if (session.ok()) session->set_timeout(bundle_step_timeout);
  const Status reached =
      session.ok() ? session->send("GET", "/version").status() : session.status();
  std::vector<client::Peer> peers;
  if (reached.ok()) {
    say("reading the objects");
    collect_objects(*session, bundle);
    if (const auto listed = client::list_peers(*call); listed.ok()) peers = *listed;
  } else {
    bundle.note("the API", reached);
  }
  std::ranges::stable_sort(peers, {},
                           [](const client::Peer& peer) { return peer.role == "Worker"; });
  if (peers.size() > bundle_nodes_max) {
    peers.resize(bundle_nodes_max);
    bundle.note("nodes", {Code::too_large, "only 20 are included; name others as USER@HOST"});
  }
  collect_machines(arguments, cluster, peers, bundle);
  std::ranges::reverse(peers);  // workers are reached through the address of the kubeconfig
  for (const auto& peer : peers) collect_node_pages(session->access(), peer, bundle);
}

Status pack_bundle(SupportBundle& bundle, const std::string& work, const std::string& name,
                   const std::string& file) {
  namespace fs = std::filesystem;
  for (const auto& problem : bundle.problems) bundle.texts["problems.txt"] += problem + "\n";
  for (const auto& [path, text] : bundle.texts) bundle.lists[path] = bundle.redactor.text(text);
  std::error_code error;
  for (const auto& [path, text] : bundle.lists) {
    const fs::path target = work + "/" + name + "/" + path;
    fs::create_directories(target.parent_path(), error);
    if (!(std::ofstream(target) << text << std::flush))
      return {Code::internal, "cannot write " + file + ": " + std::strerror(errno)};
  }
  SHOAL_TRY(remote::output_of({"tar", "-czf", work + "/bundle", "-C", work, name}));
  fs::rename(work + "/bundle", file, error);
  return error ? Status(Code::internal, file + ": " + error.message()) : Status();
}

Status run_support_bundle(const Arguments& arguments) {
  std::string stamp = api::Time::from_unix_ns(to_unix_ns(system_clock().wall())).to_string();
  std::erase_if(stamp, [](char c) { return c == '-' || c == ':'; });
  const std::string name = "shoal-support-" + stamp;
  const std::string file = arguments.has("file") ? arguments.get("file") : name + ".tar.gz";
  std::error_code error;
  const std::string folder = std::filesystem::absolute(file, error).parent_path();
  if (access(file.c_str(), F_OK) == 0) return {Code::conflict, file + " already exists"};
  if (access(folder.c_str(), W_OK) != 0)
    return {Code::forbidden, "cannot write into " + folder + ": " + std::strerror(errno)};
  auto cluster = ClusterAccess::find(arguments);
  if (cluster.status().code() == Code::bad_request) return cluster.status();
  SupportBundle bundle;
  collect_bundle(arguments, cluster, bundle);
  if (bundle.texts.empty()) return {Code::unavailable, "nothing could be collected"};
  umask(077);
  std::string work = folder + "/.shoal-support-XXXXXX";
  if (!mkdtemp(work.data())) return {Code::internal, folder + ": " + std::strerror(errno)};
  const Status packed = pack_bundle(bundle, work, name, file);
  std::filesystem::remove_all(work, error);
  SHOAL_TRY(packed);
  const json::Array problems(bundle.problems.begin(), bundle.problems.end());
  const json::Members result{{"file", file}, {"problems", problems}};
  print((arguments.json() ? json::print(result) : file) + "\n");
  say("the bundle has no secrets, but it has names and addresses; look at it before you share it");
  return {};
}

}  // namespace

Command support_bundle_command() {
  return {
      "support-bundle",
      "[USER@HOST...] [--file FILE] [--no-ssh] [-o json]",
      "Collects the state and the logs of a cluster for a bug report, without secrets",
      "The archive has the status of the cluster, its workloads and Events, and the metrics,\n"
      "logs, settings and network of each node. It has no Secrets, ConfigMaps, keys, tokens or\n"
      "logs of containers. Environment values, commands and most annotations are removed.\n\n"
      "The logs of other machines come through ssh: from the machines that you name, or else\n"
      "from root at each node's address. Parts that cannot be collected are listed in\n"
      "problems.txt, so the command also works when the cluster is down.\n",
      with_cluster_options(with_ssh_options(
          {{"file,f", "FILE", "the archive to create (default: shoal-support-TIME.tar.gz)"},
           {"no-ssh", "", "log in only to the machines that you name"}})),
      run_support_bundle};
}

}  // namespace shoal::cli
