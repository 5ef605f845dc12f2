#include "tools/cli/cluster_access.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <sstream>

#include "actors/cluster/admin/requests.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/files.hpp"
#include "tools/cli/command.hpp"
#include "tools/machines/install/user_kubeconfig.hpp"
#include "tools/machines/local/launch.hpp"
#include "tools/machines/local/network.hpp"

namespace shoal::cli {
namespace {

constexpr const char* machine_config = "/etc/shoal/shoald.conf";
constexpr const char* machine_data_dir = "/var/lib/shoal";
constexpr Duration connect_timeout = std::chrono::seconds(3);
constexpr int64_t command_credentials_s = 86400;  // a rebalance can take hours

Status check_cluster_flags(const Arguments& arguments) {
  if (arguments.has("output") && !arguments.json())
    return {Code::bad_request, "the only format of --output is json"};
  const int of_node = arguments.has("data-dir") + arguments.has("config");
  if (of_node + arguments.has("kubeconfig") + arguments.has("name") > 1)
    return {Code::bad_request, "use only one of --kubeconfig, --data-dir, --config and --name"};
  if (arguments.has("data-dir") && arguments.get("data-dir").empty())
    return {Code::bad_request, "--data-dir is empty"};
  if (arguments.has("at") && !of_node)
    return {Code::bad_request, "--at needs --data-dir or --config"};
  return {};
}

// A context that the user has added to the file leads elsewhere.
bool is_kubeconfig_of(const local::ClusterRecord& record, const std::string& path,
                      const client::Access& access) {
  std::error_code error;
  const auto& plan = record.plan;
  return std::filesystem::equivalent(path, record.kubeconfig(), error) &&
         access.host == "127.0.0.1" && access.port >= plan.forward_port &&
         access.port <= plan.nodes.back().forward_port;
}

// Like kubectl, this ignores the entries of a list that are empty, missing or repeated.
Result<std::string> only_file_in(const std::string& list) {
  std::set<std::string> files;
  std::istringstream entries(list);
  for (std::string path; std::getline(entries, path, ':');)
    if (access(path.c_str(), F_OK) == 0) files.insert(path);
  if (files.size() > 1)
    return Status(Code::bad_request,
                  "KUBECONFIG names several files; choose one with --kubeconfig");
  return files.empty() ? list : *files.begin();
}

}  // namespace

std::vector<Option> with_cluster_options(std::vector<Option> own) {
  const Option shared[] = {
      output_option(),
      {"kubeconfig", "FILE", "use the API of the cluster in this file"},
      {"context", "NAME", "a context of the kubeconfig other than the current one"},
      {"data-dir", "DIR", "use the node on this machine that has this data directory"},
      {"config", "FILE", "use the node on this machine that has this configuration"},
      {"at", "HOST:PORT", "the peer port of that node (default: where it listens)"},
      {"name", "NAME", "use this local cluster"},
  };
  for (const auto& option : shared)
    if (!std::ranges::count(own, option.name, &Option::name)) own.push_back(option);
  return own;
}

Result<ClusterAccess> ClusterAccess::find(const Arguments& arguments) {
  SHOAL_TRY(check_cluster_flags(arguments));
  const std::string context = arguments.get("context");
  if (arguments.has("kubeconfig")) return of_kubeconfig(arguments.get("kubeconfig"), context);
  if (arguments.has("data-dir") || arguments.has("config")) {
    SHOAL_ASSIGN(const auto data_dir, data_dir_of(arguments));
    return of_node(data_dir, arguments);
  }
  if (arguments.has("name")) return of_local(arguments.get("name"), context);
  const char* variable = std::getenv("KUBECONFIG");
  if (!variable || !*variable) return of_this_machine(arguments);
  SHOAL_ASSIGN(const auto path, only_file_in(variable));
  return of_kubeconfig(path, context);
}

Result<ClusterAccess> ClusterAccess::of_this_machine(const Arguments& arguments) {
  auto data_dir = read_setting(machine_config, "data-dir", machine_data_dir);
  if (data_dir.status().code() == Code::not_found) data_dir = std::string(machine_data_dir);
  SHOAL_TRY(data_dir);
  if (access((*data_dir + "/identity/node.key").c_str(), R_OK) == 0)
    return of_node(*data_dir, arguments);
  const bool denied = errno == EACCES;
  const std::string name = cluster_name_option().otherwise;
  if (local::load_record(name).status().code() != Code::not_found)
    return of_local(name, arguments.get("context"));
  // The current context may be a cluster that is not shoal's, and must not be used by accident.
  const auto path = install::default_kubeconfig_path();
  const auto of_user = client::access_of(read_file(path), arguments.get("context"));
  if (of_user.ok() &&
      (arguments.has("context") || of_user->context.starts_with(install::context_prefix)))
    return of_kubeconfig(path, arguments.get("context"));
  if (denied)
    return Status(Code::forbidden,
                  fmt::format("cannot read {}; run this as root, or set KUBECONFIG", *data_dir));
  return Status(
      Code::not_found,
      fmt::format("found no cluster: KUBECONFIG is not set, there is no node in {}, and "
                  "there is no local cluster '{}'; name one with --kubeconfig, --data-dir "
                  "or --name, or create one with `shoal create` or `shoal up`",
                  *data_dir, name));
}

Result<ClusterAccess> ClusterAccess::of_kubeconfig(const std::string& path,
                                                   const std::string& context) {
  ClusterAccess found;
  SHOAL_ASSIGN(found.api_.text, read_whole_file(path));
  found.api_.context = context;
  SHOAL_ASSIGN(const auto access, client::access_of(found.api_.text, context));
  if (!context.empty()) return found;
  for (const auto& name : local::cluster_names())
    if (auto record = local::load_record(name);
        record.ok() && is_kubeconfig_of(*record, path, access))
      found.local_ = std::move(*record);
  return found;
}

Result<ClusterAccess> ClusterAccess::of_local(const std::string& name, const std::string& context) {
  ClusterAccess found;
  SHOAL_ASSIGN(found.local_, local::load_record(name));
  if (!context.empty()) return of_kubeconfig(found.local_->kubeconfig(), context);
  SHOAL_ASSIGN(found.api_.text, read_whole_file(found.local_->kubeconfig()));
  found.api_.context = name;
  return found;
}

Result<ClusterAccess> ClusterAccess::of_node(const std::string& data_dir,
                                             const Arguments& arguments) {
  if (arguments.has("context")) return Status(Code::bad_request, "--context needs a kubeconfig");
  ClusterAccess found;
  found.data_dir_ = data_dir;
  link::ClientLinkOptions& own = found.own_;
  SHOAL_ASSIGN(own, link::client_of(data_dir));
  if (own.node.empty()) own.node = arguments.get("node");
  if (arguments.has("at")) SHOAL_TRY(split_address(arguments.get("at"), own.host, own.port));
  if (own.node.empty() || own.port == 0)
    return Status(Code::unavailable, "shoald has not been started in " + data_dir + " yet");
  return found;
}

Result<client::Kubeconfig> ClusterAccess::api() const {
  client::Kubeconfig call = api_;
  if (!data_dir_.empty()) {
    SHOAL_ASSIGN(auto link, link_to_own());
    SHOAL_ASSIGN(
        const auto issued,
        cluster::ask_node(*link, cluster::IssueKubeconfig{command_credentials_s}, connect_timeout));
    call.text = issued.yaml;
  }
  SHOAL_ASSIGN(const auto access, client::access_of(call.text, call.context));
  SHOAL_TRY(local::reach(access.host));
  return call;
}

Result<std::unique_ptr<link::ClientLink>> ClusterAccess::link(const std::string& node) const {
  if (local_) return link_to_local(node);
  if (!data_dir_.empty() && (node.empty() || node == own_.node)) return link_to_own();
  return link_through_api(node);
}

Result<std::unique_ptr<link::ClientLink>> ClusterAccess::link_to_own() const {
  SHOAL_TRY(local::reach(own_.host));
  return link::ClientLink::open(own_, connect_timeout);
}

Result<std::unique_ptr<link::ClientLink>> ClusterAccess::link_to_local(
    const std::string& node) const {
  for (const auto& each : local_->nodes) {
    const auto& plan = each.plan;
    if (node.empty() ? each.killed : node != plan.name) continue;
    if (!plan.network_namespace.empty()) SHOAL_TRY(local::enter_network(plan.network_namespace));
    SHOAL_ASSIGN(const auto options, link::client_of(local::data_folder(plan)));
    return link::ClientLink::open(options, connect_timeout);
  }
  return Status(Code::not_found, "no such node runs");
}

Result<std::unique_ptr<link::ClientLink>> ClusterAccess::link_through_api(
    const std::string& node) const {
  SHOAL_ASSIGN(const auto call, api());
  SHOAL_ASSIGN(auto access, client::access_of(call.text, call.context));
  if (node.empty()) return open_api_link(access);
  SHOAL_ASSIGN(const auto peers, client::list_peers(call));
  const auto peer = std::ranges::find(peers, node, &client::Peer::name);
  if (peer == peers.end()) return Status(Code::not_found, "the cluster has no node '" + node + "'");
  if (!split_address(peer->address, access.host, access.port).ok())
    return Status(Code::conflict, node + " has no API; run the command on its machine");
  SHOAL_TRY(local::reach(access.host));
  return open_api_link(access);
}

Result<std::unique_ptr<link::ClientLink>> link_to_node(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto cluster, ClusterAccess::find(arguments));
  return cluster.link(arguments.get("node"));
}

Result<std::string> data_dir_of(const Arguments& arguments) {
  SHOAL_TRY(check_cluster_flags(arguments));
  if (arguments.has("data-dir")) return arguments.get("data-dir");
  if (arguments.has("config"))
    return read_setting(arguments.get("config"), "data-dir", machine_data_dir);
  if (arguments.has("kubeconfig") || arguments.has("name") || access(machine_config, F_OK) != 0)
    return Status(Code::bad_request, "name the data directory with --data-dir or --config");
  return read_setting(machine_config, "data-dir", machine_data_dir);
}

// The database of the log holds this lock while it is open.
std::optional<std::string> stopped_node(const Arguments& arguments) {
  if (arguments.has("at")) return std::nullopt;
  const auto cluster = ClusterAccess::find(arguments);
  const std::string data_dir = cluster.ok() ? cluster->data_dir() : arguments.get("data-dir");
  if (data_dir.empty()) return std::nullopt;
  const Fd fd(open((data_dir + "/log/LOCK").c_str(), O_RDONLY | O_CLOEXEC));
  if (!fd) return data_dir;
  struct flock lock = {};
  lock.l_type = F_WRLCK;
  const bool locked = fcntl(fd.get(), F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
  return locked ? std::nullopt : std::optional(data_dir);
}

}  // namespace shoal::cli
