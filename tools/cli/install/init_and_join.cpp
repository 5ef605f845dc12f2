// `shoal init` and `shoal join` make this machine a node. `shoal create` runs them through ssh.

#include <fmt/format.h>
#include <netdb.h>

#include "actors/cluster/admin/requests.hpp"
#include "actors/cluster/rules/join_token.hpp"
#include "schema/base/escaping.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/cli/api_session.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/machine_options.hpp"
#include "tools/machines/install/own_machine.hpp"
#include "tools/machines/install/rules/machine_checks.hpp"

namespace shoal::cli {
namespace {

constexpr Duration request_timeout = std::chrono::seconds(10);
constexpr Duration write_patience = std::chrono::seconds(30);

// The variable KUBECONFIG must not lead to another cluster.
Arguments of_own_node() {
  return *Arguments::parse(with_cluster_options({}), {"--config", install::config_file});
}

Result<std::string> own_name() {
  SHOAL_ASSIGN(const auto cluster, ClusterAccess::find(of_own_node()));
  return cluster.own_node();
}

// A worker and a witness have no credentials for the API, so they answer from their own state.
Status check_ready(bool witness, bool& worker) {
  SHOAL_ASSIGN(auto link, link_to_node(of_own_node()));
  const auto own = cluster::ask_node(*link, cluster::GetReadiness{}, request_timeout);
  worker = own.ok() && own->worker;
  if (witness) SHOAL_TRY(own);
  if (worker || witness)
    return own->problem.empty() ? Status() : Status(Code::unavailable, own->problem);
  SHOAL_ASSIGN(const auto name, own_name());
  SHOAL_ASSIGN(auto session, ApiSession::open(of_own_node()));
  session.set_timeout(request_timeout);
  SHOAL_TRY(session.send("GET", "/readyz"));
  SHOAL_ASSIGN(const auto text, session.send("GET", "/api/v1/nodes/" + name));
  const json::Value node = json::parse_or_null(text);
  for (const auto& condition : json::list_at(json::at(node, "status"), "conditions")) {
    if (json::text_at(condition, "type") != "Ready") continue;
    if (json::text_at(condition, "status") == "True") return {};
    return {Code::unavailable, json::text_at(condition, "message")};
  }
  return {Code::unavailable, "it has not reported its state"};
}

install::Settings data_of_config_map(const std::string& text) {
  const json::Value map = json::parse_or_null(text);
  install::Settings data;
  if (const json::Value& found = json::at(map, "data"); found.is_object())
    for (const auto& [key, value] : found.members())
      data.push_back({key, std::string(value.text_or_empty())});
  return data;
}

struct AbsentMap {
  std::string path, content;
};

// Returns `conflict` if the cluster has one of the ConfigMaps with other values.
Result<std::vector<AbsentMap>> absent_maps(ApiSession& session,
                                           const NewClusterOptions& cluster_options) {
  std::vector<AbsentMap> absent;
  for (const auto& [name, wanted] : {std::pair("shoal-acme", cluster_options.acme_config),
                                     {"shoal-api", cluster_options.api_config}}) {
    if (wanted.empty()) continue;
    const std::string path = std::string("/api/v1/namespaces/kube-system/configmaps/") + name;
    const auto found = session.send("GET", path);
    if (found.status().code() != Code::not_found) SHOAL_TRY(found);
    const auto present = data_of_config_map(found.ok() ? *found : "");
    SHOAL_TRY(install::check_config_map(name, present, data_of_config_map(wanted)));
    if (present.empty()) absent.push_back({path, wanted});
  }
  return absent;
}

// Succeeds if the node does not answer, because write_objects() checks again.
Status check_cluster_options(const NewClusterOptions& cluster_options) {
  auto session = ApiSession::open(of_own_node());
  if (!session.ok()) return {};
  session->set_timeout(request_timeout);
  const Status status = absent_maps(*session, cluster_options).status();
  return status.code() == Code::conflict ? status : Status();
}

Status write_objects(const Arguments& arguments, const NewClusterOptions& cluster_options) {
  SHOAL_ASSIGN(const auto name, own_name());
  SHOAL_ASSIGN(auto session, ApiSession::open(of_own_node()));
  SHOAL_ASSIGN(const auto absent, absent_maps(session, cluster_options));
  if (arguments.has("reached-as"))
    SHOAL_TRY(session.send("PATCH", "/api/v1/nodes/" + name,
                           fmt::format(R"({{"metadata":{{"annotations":{{"shoal.dev/ssh":{}}}}}}})",
                                       local::json_quoted(arguments.get("reached-as")))));
  for (const auto& [path, content] : absent) SHOAL_TRY(session.apply(path, content, "shoal-init"));
  return {};
}

// Returns whether the node is a worker.
Result<bool> set_up_node(install::OwnMachine& machine, install::NodeSetup setup,
                         const Arguments& arguments, const NewClusterOptions& cluster_options) {
  setup.skip_checks = arguments.has("skip-checks");
  bool worker = false;
  SHOAL_TRY(machine.set_up_node(setup, [&] {
    const Status ready = check_ready(install::is_witness(machine.settings()), worker);
    return ready.ok() ? ready : Status(Code::unavailable, ready.message());
  }));
  if (!worker && !install::is_witness(machine.settings()))
    SHOAL_TRY(
        install::retry(write_patience, [&] { return write_objects(arguments, cluster_options); }));
  return worker;
}

Result<install::Settings> settings_of(const Arguments& arguments) {
  SHOAL_ASSIGN(auto settings, node_settings_of(arguments));
  for (const auto& [option, name] : {std::pair("node-name", "name"), {"advertise", "advertise"}}) {
    if (!arguments.has(option)) continue;
    SHOAL_ASSIGN(settings.emplace_back(),
                 install::parse_setting(fmt::format("{}={}", name, arguments.get(option))));
  }
  if (arguments.has("advertise") && !parse_ipv4(arguments.get("advertise")))
    return Status(Code::bad_request, "--advertise needs an IPv4 address");
  return settings;
}

Status print_invitation(const install::OwnMachine& machine, int64_t seconds, bool as_json) {
  SHOAL_ASSIGN(const auto name, own_name());
  SHOAL_ASSIGN(auto link, link_to_node(of_own_node()));
  SHOAL_ASSIGN(const auto made,
               cluster::ask_node(*link, cluster::CreateToken{cluster::JoinRole::node, seconds},
                                 request_timeout));
  std::string line = fmt::format("shoal join {} --token {}", made.join, made.token);
  json::Array settings;
  for (const auto& setting : install::shared_settings(machine.settings())) {
    line += " --set " + shell_quoted(setting.to_string());
    settings.push_back(setting.to_string());
  }
  const json::Value all(json::Members{{"cluster", machine.cluster()},
                                      {"node", name},
                                      {"join", made.join},
                                      {"token", made.token},
                                      {"tokenId", made.listed.id},
                                      {"settings", settings},
                                      {"command", line}});
  if (!as_json)
    say(fmt::format(
        "the node {} is ready. Save its recovery key on another machine, with `shoal backup key`.\n"
        "To add a node, install the package there and run this line. Keep it secret:",
        name));
  print_secret((as_json ? json::print(all) : line) + "\n");
  return {};
}

Status run_init(const Arguments& arguments) {
  if (!arguments.words().empty())
    return {Code::bad_request, "unexpected argument " + arguments.words().front()};
  SHOAL_ASSIGN(const int64_t seconds, arguments.seconds("token-ttl"));
  if (seconds < 1 || seconds > cluster::join_token_life_max / std::chrono::seconds(1))
    return {Code::bad_request, "--token-ttl must be between 1s and 365d"};
  SHOAL_ASSIGN(const auto cluster_options, new_cluster_options_of(arguments));
  if (arguments.has("check-only")) return check_cluster_options(cluster_options);
  install::NodeSetup setup;
  SHOAL_ASSIGN(setup.settings, settings_of(arguments));
  setup.settings.insert(setup.settings.end(), cluster_options.settings.begin(),
                        cluster_options.settings.end());
  setup.api_address = parse_ipv4(arguments.get("api-address"));
  explain_interruption();
  SHOAL_ASSIGN(auto machine, install::OwnMachine::lock(say));
  SHOAL_TRY(set_up_node(*machine, setup, arguments, cluster_options));
  return print_invitation(*machine, seconds, arguments.json());
}

// Returns IP:PORT, if something listens there.
Result<std::string> reachable_member(const std::string& text) {
  std::string host = text;
  uint16_t port = 7443;
  if (text.find(':') != text.npos) SHOAL_TRY(split_address(text, host, port));
  addrinfo hints = {}, *found = nullptr;
  hints.ai_family = AF_INET;
  if (const int error = getaddrinfo(host.c_str(), nullptr, &hints, &found); error != 0)
    return Status(Code::unavailable,
                  fmt::format("cannot resolve {}: {}", host, gai_strerror(error)));
  auto address = *reinterpret_cast<const sockaddr_in*>(found->ai_addr);
  freeaddrinfo(found);
  address.sin_port = htons(port);
  const std::string member = fmt::format("{}:{}", print_ipv4(ntohl(address.sin_addr.s_addr)), port);
  const Fd fd(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const timeval timeout = {10, 0};
  setsockopt(fd.get(), SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  const int error =
      connect(fd.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) ? errno : 0;
  if (error == 0) return member;
  return Status(Code::unavailable,
                fmt::format("cannot connect to {} ({}); check that a node runs there, and that no "
                            "firewall blocks the port",
                            member, std::strerror(error == EINPROGRESS ? ETIMEDOUT : error)));
}

Status read_join_token(const Arguments& arguments, install::NodeSetup& setup) {
  setup.token = arguments.get("token");
  if (arguments.has("token-file")) {
    SHOAL_ASSIGN(setup.token, read_file_or_input(arguments.get("token-file")));
  }
  const auto token = cluster::parse_token(setup.token);
  if (!token.ok()) return {Code::bad_request, token.status().message()};
  setup.token = cluster::print_token(*token);
  setup.cluster = token->cluster;
  if (token->for_witness) setup.settings.push_back({"witness", "true"});
  return {};
}

Status run_join(const Arguments& arguments) {
  const Status incomplete(Code::bad_request,
                          "name a member, and give --token or --token-file; `shoal init` on "
                          "any node prints the whole line");
  const int tokens = arguments.has("token") + arguments.has("token-file");
  if (arguments.words().size() != 1 || tokens > 1) return incomplete;
  install::NodeSetup setup;
  SHOAL_ASSIGN(setup.settings, settings_of(arguments));
  if (tokens == 1) SHOAL_TRY(read_join_token(arguments, setup));
  explain_interruption();
  SHOAL_ASSIGN(auto machine, install::OwnMachine::lock(say));
  if (tokens == 0) setup.cluster = machine->cluster();
  if (setup.cluster.empty()) return incomplete;
  SHOAL_ASSIGN(setup.join_address, reachable_member(arguments.words().front()));
  SHOAL_ASSIGN(const bool worker, set_up_node(*machine, setup, arguments, {}));
  SHOAL_ASSIGN(const auto name, own_name());
  const bool witness = install::is_witness(machine->settings());
  const json::Value all(json::Members{
      {"cluster", setup.cluster}, {"node", name}, {"worker", worker}, {"witness", witness}});
  const char* role = worker ? "worker" : witness ? "witness" : "node";
  print(arguments.json()
            ? json::print(all) + "\n"
            : fmt::format("the {} {} is ready in the cluster {:.8}\n", role, name, setup.cluster));
  return {};
}

std::vector<Option> with_own_options(std::vector<Option> own) {
  own.insert(
      own.end(),
      {{"advertise", "IP", "the address at which other nodes reach this one (default: chosen)"},
       {"node-name", "NAME", "the name of the node (default: the host name)"},
       {"reached-as", "USER@HOST", "how `shoal upgrade apply` logs in here (only for replicas)"}});
  return own;
}

}  // namespace

Command init_command() {
  return {
      "init",
      "[--api-address IP] [--acme-email ADDRESS] [-o json]",
      init_program.summary,
      "Run it as root on a machine with the package. It checks the machine, writes\n"
      "/etc/shoal/shoald.conf, starts the service, waits until the node is ready, and prints the\n"
      "`shoal join` line for other machines. `shoal create` does all this from your workstation.\n"
      "On a machine that is a node already, it creates no cluster, and prints a new line.\n\n"
      "  shoal init --api-address 10.0.0.100\n",
      with_new_cluster_options(with_own_options(
          {{"token-ttl", "DURATION", "how long the `shoal join` line works", "24h"},
           {"check-only", "", "only compare the API address and ACME with the running cluster"}})),
      run_init};
}

Command join_command() {
  return {
      "join",
      "MEMBER[:PORT] (--token TOKEN | --token-file FILE) [-o json]",
      join_program.summary,
      "Run it as root on a machine with the package. `shoal init` on any node prints the whole\n"
      "line, with the settings that all nodes must share. The command checks the machine, starts\n"
      "the service, and waits until the node is ready. After any failure, repeat it.\n"
      "A machine that is a node already needs no token.\n"
      "The token decides whether the machine becomes a replica, a worker or a witness; see\n"
      "`shoal token --help`.\n\n"
      "  shoal join 10.0.0.1:7443 --token shoal-join-1.0d089c44...\n",
      with_node_options(with_own_options(
          {{"token", "TOKEN", "a join token; other users of this machine can see it"},
           {"token-file", "FILE", "a file with the token; - is stdin"}})),
      run_join};
}

}  // namespace shoal::cli
