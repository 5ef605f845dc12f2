// `shoal init` and `shoal join` make this machine a node. `shoal create` runs them through ssh.

#include <fmt/format.h>

#include "actors/cluster/admin/requests.hpp"
#include "actors/cluster/rules/join_token.hpp"
#include "schema/base/escaping.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/cli/api_session.hpp"
#include "tools/cli/cluster_control.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/machine_options.hpp"
#include "tools/cli/prepared_tokens.hpp"
#include "tools/machines/install/member_search.hpp"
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

// A machine that is installed anew with its old user data would create a second cluster.
Status check_not_expired(const std::vector<cluster::PreparedToken>& tokens) {
  for (const auto& token : tokens)
    if (token.expires <= system_clock().wall())
      return {Code::expired,
              fmt::format("the token {} has expired. If its cluster exists, run `shoal join`. "
                          "Otherwise, prepare new tokens in a new file",
                          token.id)};
  return {};
}

// A repeated command must not renew the tokens that were revoked in the meantime.
Status import_once(const install::OwnMachine& machine,
                   const std::vector<cluster::PreparedToken>& tokens, bool as_json) {
  const std::string mark = std::string(install::setup_folder) + "/tokens-imported";
  if (install::exists(mark)) {
    say("this machine has imported tokens before; to do it again, run `shoal token import`");
  } else {
    SHOAL_TRY(install::retry(write_patience,
                             [&] { return import_tokens(of_own_node(), tokens).status(); }));
    SHOAL_TRY(write_private_file(mark, ""));
  }
  SHOAL_ASSIGN(const auto name, own_name());
  const json::Value all(json::Members{{"cluster", machine.cluster()}, {"node", name}});
  print(as_json ? json::print(all) + "\n"
                : fmt::format("the node {} is ready. Save its recovery key on another machine, "
                              "with `shoal backup key`\n",
                              name));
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
  std::vector<cluster::PreparedToken> tokens;
  if (arguments.has("tokens")) {
    SHOAL_ASSIGN(tokens, read_prepared_tokens(arguments.get("tokens")));
  }
  explain_interruption();
  SHOAL_ASSIGN(auto machine, install::OwnMachine::lock(say));
  if (machine->cluster().empty()) SHOAL_TRY(check_not_expired(tokens));
  SHOAL_TRY(set_up_node(*machine, setup, arguments, cluster_options));
  if (!tokens.empty()) return import_once(*machine, tokens, arguments.json());
  return print_invitation(*machine, seconds, arguments.json());
}

Result<std::vector<PeerAddress>> members_of(const Arguments& arguments) {
  std::vector<PeerAddress> members;
  for (const std::string& word : arguments.words()) {
    PeerAddress& member = members.emplace_back(PeerAddress{"", word, 7443});
    if (word.find(':') != word.npos) SHOAL_TRY(split_address(word, member.host, member.port));
  }
  return members;
}

Result<cluster::JoinToken> read_join_token(const Arguments& arguments, install::NodeSetup& setup) {
  setup.token = arguments.get("token");
  if (arguments.has("token-file")) {
    SHOAL_ASSIGN(setup.token, read_file_or_input(arguments.get("token-file")));
  }
  const auto token = cluster::parse_token(setup.token);
  if (!token.ok()) return Status(Code::bad_request, token.status().message());
  setup.token = cluster::print_token(*token);
  if (token->for_witness) setup.settings.push_back({"witness", "true"});
  return token;
}

Status adopt_settings(const cluster::Welcome& welcome, install::Settings& settings) {
  if (!welcome.settings) {
    say("warning: this member is too old to tell the settings that all nodes must share. Give them "
        "with --set, as in the line of `shoal init`");
    return {};
  }
  for (const auto& given : install::shared_settings(settings))
    if (std::ranges::count(*welcome.settings, given.to_string()) == 0)
      say(fmt::format("warning: all nodes must have the same {}, but {} lacks {}", given.name,
                      welcome.member.host, given.to_string()));
  SHOAL_ASSIGN(const auto adopted, install::settings_to_adopt(*welcome.settings, settings));
  settings.insert(settings.end(), adopted.begin(), adopted.end());
  return {};
}

Status run_join(const Arguments& arguments) {
  const Status incomplete(Code::bad_request,
                          "name a member, and give --token or --token-file; `shoal init` on "
                          "any node prints the whole line");
  const int tokens = arguments.has("token") + arguments.has("token-file");
  if (arguments.words().empty() || tokens > 1) return incomplete;
  SHOAL_ASSIGN(const auto members, members_of(arguments));
  SHOAL_ASSIGN(const Duration timeout, timeout_of(arguments, std::chrono::hours(24)));
  install::NodeSetup setup;
  SHOAL_ASSIGN(setup.settings, settings_of(arguments));
  cluster::JoinToken token;
  if (tokens == 1) {
    SHOAL_ASSIGN(token, read_join_token(arguments, setup));
  }
  explain_interruption();
  SHOAL_ASSIGN(auto machine, install::OwnMachine::lock(say));
  cluster::Welcome welcome{{}, token.cluster.empty() ? machine->cluster() : token.cluster};
  if (machine->cluster().empty()) {
    if (tokens == 0) return incomplete;
    SHOAL_ASSIGN(welcome, install::await_member(members, token, timeout, say));
    SHOAL_TRY(adopt_settings(welcome, setup.settings));
  } else {  // a node knows the other members, and its token may have ended
    SHOAL_ASSIGN(const auto addresses, install::resolve_member(members.front()));
    welcome.member = addresses.front();
  }
  setup.cluster = welcome.cluster;
  setup.join_address = fmt::format("{}:{}", welcome.member.host, welcome.member.port);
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
      "[--api-address IP] [--acme-email ADDRESS] [--tokens FILE] [-o json]",
      init_program.summary,
      "Run it as root on a machine with the package. It checks the machine, writes\n"
      "/etc/shoal/shoald.conf, starts the service, waits until the node is ready, and prints the\n"
      "`shoal join` line for other machines. `shoal create` does all this from your workstation.\n"
      "On a machine that is a node already, it creates no cluster, and prints a new line.\n"
      "With --tokens, it prints no line, and admits the machines that wait with those tokens.\n\n"
      "  shoal init --api-address 10.0.0.100\n"
      "  shoal init --tokens /run/shoal-tokens\n",
      with_new_cluster_options(with_own_options(
          {{"token-ttl", "DURATION", "how long the `shoal join` line works", "24h"},
           {"tokens", "FILE", "accept the tokens of `shoal token prepare FILE`; - is stdin"},
           {"check-only", "", "only compare the API address and ACME with the running cluster"}})),
      run_init};
}

Command join_command() {
  return {"join",
          "MEMBER[:PORT]... (--token TOKEN | --token-file FILE) [--timeout DURATION] [-o json]",
          join_program.summary,
          "Run it as root on a machine with the package. It waits until one of the members accepts "
          "the\n"
          "token, so the cluster need not exist yet. A member is an address or a DNS name.\n"
          "The command gets the settings that all nodes must share from that member, checks the\n"
          "machine, starts the service, and waits until the node is ready. After any failure, "
          "repeat it.\n"
          "A machine that is a node already needs no token.\n"
          "The token decides whether the machine becomes a replica, a worker or a witness; see\n"
          "`shoal token --help`.\n\n"
          "  shoal join 10.0.0.1:7443 --token shoal-join-1.0d089c44...\n"
          "  shoal join 10.0.0.1 10.0.0.2 10.0.0.3 --token-file /run/shoal-token\n",
          with_node_options(with_own_options(
              {{"token", "TOKEN", "a join token; other users of this machine can see it"},
               {"token-file", "FILE", "a file with the token; - is stdin"},
               {"timeout", "DURATION", "how long to wait for a member; also $SHOAL_JOIN_TIMEOUT",
                getenv("SHOAL_JOIN_TIMEOUT") ?: "15m"}})),
          run_join};
}

}  // namespace shoal::cli
