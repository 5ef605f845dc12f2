#include "tools/machines/install/creation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <map>

#include "schema/base/escaping.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/public_address.hpp"
#include "tools/machines/install/creation_steps.hpp"
#include "tools/machines/install/doctor_report.hpp"
#include "tools/machines/install/rules/network_plan.hpp"
#include "tools/machines/install/user_kubeconfig.hpp"

namespace shoal::install {
namespace {

constexpr size_t parallel_machines_max = 8;
constexpr size_t doctor_peers_max = 8;
constexpr Duration step_timeout = std::chrono::minutes(15);  // includes waiting for an earlier run
constexpr Duration votes_patience = std::chrono::minutes(1);
constexpr Duration status_patience = std::chrono::seconds(30);
constexpr int exit_of_bad_usage = 2;
constexpr std::string_view unchanged = "No machine was changed";
constexpr std::string_view repeatable =
    "Correct this and repeat the command; it keeps what is done";

std::string shell_line(const std::vector<std::string>& words) {
  std::string line;
  for (const auto& word : words) line += shell_quoted(word) + " ";
  return line;
}

Status followed_by(const Status& status, std::string_view advice) {
  if (status.ok() || status.code() == Code::bad_request) return status;
  return {status.code(), fmt::format("{}\n{}", status.message(), advice)};
}

// Drops the progress that a command of shoal has printed before its error.
std::string error_of(const remote::Finished& finished) {
  constexpr std::string_view prefix = "shoal: ";
  std::string text = "\n" + finished.complaint();
  text = text.substr(0, text.find("\nshoal: usage: "));
  const size_t last = text.rfind("\n" + std::string(prefix));
  return text.substr(last == text.npos ? 1 : last + 1 + prefix.size());
}

class Creation {
 public:
  Creation(const CreateRequest& request, const ProgressCallback& say)
      : request_(request), say_(say), settings_(request.cluster_settings) {}

  // Changes no machine.
  Status prepare() {
    SHOAL_TRY(check_kubeconfig(request_.kubeconfig));
    SHOAL_ASSIGN(const auto given, remote::read_packages(request_.packages));
    SHOAL_TRY(connect());
    SHOAL_TRY(gather_facts());
    SHOAL_TRY(check_machines(facts_, request_.add));
    SHOAL_TRY(check_cluster_options());
    if (restores()) SHOAL_TRY(check_restoration(*machines_.front(), facts_, request_));
    // A minimal system gets the program `ip` with the package.
    if (std::ranges::none_of(facts_, [](auto& each) { return each.addresses.empty(); }))
      SHOAL_TRY(choose_network(false));
    if (std::ranges::none_of(facts_, [](auto& each) { return each.cluster.empty(); })) return {};
    SHOAL_ASSIGN(packages_, find_packages(given, machines_, facts_));
    return {};
  }

  Status build() {
    SHOAL_TRY(restores() ? restore() : in_parallel([&](size_t i) { return install(i); }));
    if (request_.storage) SHOAL_TRY(in_parallel([&](size_t i) { return install_storage(i); }));
    if (plan_.addresses.empty()) {
      SHOAL_TRY(gather_facts());
      SHOAL_TRY(choose_network(false));
    }
    SHOAL_TRY(examine());
    SHOAL_TRY(start_nodes());
    SHOAL_TRY(wait_for_votes());
    if (restores()) SHOAL_TRY(finish_restoration(*machines_.front()));
    SHOAL_TRY(choose_tunnel(machines_, cluster_, say_));
    SHOAL_TRY(write_user_credentials(*machines_.front(), request_, say_, cluster_));
    say_("checking the cluster");
    const Status checked = check_created(*machines_.front(), cluster_);
    return request_.skip_checks && !cluster_.verdict.findings.empty() ? Status() : checked;
  }

  const CreatedCluster& cluster() const { return cluster_; }

 private:
  std::string about(size_t i, const std::string& text) const {
    return request_.destinations[i] + ": " + text;
  }
  // An upgrade may run on another machine, where "localhost" would be wrong.
  std::string reached_as(size_t i) const {
    const std::string& named = request_.destinations[i];
    if (!machines_[i]->is_local() || !remote::is_localhost(named)) return named;
    return named.substr(0, named.rfind("localhost")) + address(i);
  }
  std::string address(size_t i) const { return print_ipv4(plan_.addresses[i]); }
  bool encrypts() const { return value_of(settings_, "encrypt") == "true"; }
  bool restores() const { return !request_.backup.empty(); }
  bool is_new(size_t i) const { return facts_[i].cluster.empty(); }
  // A node that was restored from a backup is neither new nor configured.
  bool is_configured(size_t i) const { return !is_new(i) && !facts_[i].advertise.empty(); }

  Status in_parallel(const std::function<Status(size_t)>& work) {
    std::vector<std::string> problems(machines_.size());
    std::atomic<size_t> next = 0;
    std::vector<std::thread> threads;
    while (threads.size() < std::min(machines_.size(), parallel_machines_max))
      threads.emplace_back([&] {
        for (size_t i = next++; i < machines_.size(); i = next++)
          if (const Status status = work(i); !status.ok()) problems[i] = about(i, status.message());
      });
    for (auto& thread : threads) thread.join();
    std::erase(problems, "");
    return refusal_of(problems);
  }

  Status connect() {
    std::vector<std::string> problems;
    for (size_t i = 0; i < request_.destinations.size(); ++i) {
      say_(about(i, "connecting"));
      auto machine = remote::Machine::connect(request_.destinations[i], request_.ssh);
      if (machine.status().code() == Code::bad_request) return machine.status();
      if (machine.ok())
        machines_.push_back(std::move(*machine));
      else
        problems.push_back(about(i, machine.status().message()));
    }
    return refusal_of(problems);
  }

  Status gather_facts() {
    say_("checking the machines");
    facts_.resize(machines_.size());
    return in_parallel([&](size_t i) -> Status {
      const auto script = facts_script(i == 0 ? parse_ipv4(request_.api_host) : std::nullopt, true);
      SHOAL_ASSIGN(const auto text, machines_[i]->run(script, {.timeout = step_timeout}));
      facts_[i] = parse_facts(text);
      facts_[i].destination = request_.destinations[i];
      facts_[i].ssh_address = parse_ipv4(machines_[i]->address()).value_or(0);
      facts_[i].dialed_address = machines_[i]->dialed_address().value_or(0);
      if (is_new(i)) facts_[i].is_worker = i + request_.workers >= machines_.size();
      return {};
    });
  }

  Status check_cluster_options() {
    if (!is_configured(0) || request_.init_words.empty()) return {};
    std::vector<std::string> init = {"shoal", "init", "--check-only"};
    init.insert(init.end(), request_.init_words.begin(), request_.init_words.end());
    return run_shoal(0, init, request_.init_input).status();
  }

  Status choose_network(bool apart) {
    const auto api_address = parse_ipv4(request_.api_host);
    if (api_address && !request_.skip_checks && moves_address_by_arp(request_.node_settings))
      SHOAL_TRY(check_api_address(facts_, *api_address));
    SHOAL_ASSIGN(plan_, plan_network(facts_, {request_.network, api_address, apart}));

    if (is_configured(0) && changes_nat_address(plan_, facts_))
      SHOAL_TRY(check_replicas_named(*machines_[0], facts_));

    const bool was_asked = !value_of(settings_, "encrypt").empty();
    if (is_configured(0) && !facts_[0].encrypts && encrypts())
      return check_can_encrypt(*machines_[0]);
    const bool adds_node = std::ranges::count(facts_, "", &MachineFacts::cluster) > 0;
    if (was_asked || !(facts_[0].encrypts || (plan_.is_public && adds_node))) return {};
    if (is_configured(0) && !facts_[0].encrypts)
      return {
          Code::conflict,
          "the machines share no private network, but the cluster does not encrypt its traffic. "
          "Name all of its replicas, and add --encrypt"};
    if (!facts_[0].encrypts)
      say_("the machines share no private network, so their traffic will be encrypted");
    settings_.push_back({"encrypt", "true"});
    return {};
  }

  // Nodes keep their version: `shoal upgrade apply` changes it safely.
  Status install(size_t i) {
    // The first node may need the votes of the others to become ready.
    if (is_configured(i)) return machines_[i]->run("systemctl start shoal").status();
    if (!is_new(i) || !packages_[i]) return {};
    say_(about(i, "installing shoal " + packages_[i]->version));
    SHOAL_ASSIGN(const auto path, remote::upload_package(*machines_[i], *packages_[i]));
    const Status installed = remote::install_package(*machines_[i], path);
    (void)machines_[i]->run("rm -f " + path);
    if (installed.ok() || installed.code() != Code::internal) return installed;
    return followed_by(installed, "apt must be able to fetch the dependencies of the package");
  }

  Status install_storage(size_t i) {
    say_(about(i, "installing shoal-storage"));
    return remote::install_package(*machines_[i], "/usr/share/shoal/shoal-storage.deb");
  }

  // No old log may remain when the new cluster starts, or a majority could continue the old one.
  Status restore() {
    SHOAL_ASSIGN(former_roles_, former_roles(*machines_.front(), facts_));
    say_("stopping the nodes; their old logs and states stay in DATA/before-restore-TIME");
    SHOAL_TRY(in_parallel([&](size_t i) { return set_state_aside(*machines_[i]); }));
    say_(about(0, "restoring " + request_.backup));
    return restore_first_node(*machines_.front(), request_);
  }

  Result<DoctorReport> ask_doctor(size_t i) {
    Settings settings = settings_;
    settings.insert(settings.end(), request_.node_settings.begin(), request_.node_settings.end());
    std::ranges::copy(network_settings(plan_, i), std::back_inserter(settings));
    std::vector<std::string> peers;
    for (size_t other = 0; other < machines_.size(); ++other) {
      if (encrypts() && facts_[other].is_worker) continue;  // it may be behind NAT
      const uint32_t translated = plan_.nat_addresses[other];
      if (other != i) peers.push_back(translated ? print_ipv4(translated) : address(other));
    }
    peers.resize(std::min(peers.size(), doctor_peers_max));
    SHOAL_ASSIGN(const auto finished, machines_[i]->attempt(doctor_script(settings, peers)));
    return read_doctor_report(finished);
  }

  bool may_choose_vxlan() const {
    return !is_configured(0) && !encrypts() && value_of(settings_, "vxlan").empty();
  }

  // Also chooses the settings of a new cluster.
  Status examine() {
    std::vector<DoctorReport> reports(machines_.size());
    const auto ask = [&](size_t i) -> Status {
      if (!is_new(i)) return {};
      SHOAL_ASSIGN(reports[i], ask_doctor(i));
      return {};
    };
    SHOAL_TRY(in_parallel(ask));
    if (std::ranges::any_of(reports, &DoctorReport::misses_peer) && !plan_.is_public &&
        !request_.network && has_public_address(facts_) &&
        value_of(settings_, "encrypt") != "false") {
      say_("the machines do not reach each other at these addresses; trying their public ones");
      SHOAL_TRY(choose_network(true));
      SHOAL_TRY(in_parallel(ask));
    }
    if (may_choose_vxlan() && std::ranges::any_of(reports, &DoctorReport::needs_vxlan)) {
      say_(
          "the machines share no network, so pods will use VXLAN; --encrypt would encrypt their "
          "traffic");
      settings_.push_back({"vxlan", "true"});
      SHOAL_TRY(in_parallel(ask));
    }
    std::vector<std::string> errors;
    std::vector<Ipv4Range> networks;
    for (size_t i = 0; i < reports.size(); ++i) {
      for (const auto& warning : reports[i].warnings) say_(about(i, "warning: " + warning));
      for (const auto& error : reports[i].errors) errors.push_back(about(i, error));
      networks.insert(networks.end(), reports[i].networks.begin(), reports[i].networks.end());
    }
    if (!request_.skip_checks)
      SHOAL_TRY(followed_by(refusal_of(errors), "--skip-checks would ignore these problems"));
    return is_new(0) ? add_free_ranges(networks, settings_) : Status();
  }

  Result<std::string> run_shoal(size_t i, const std::vector<std::string>& words,
                                const std::string& input) {
    const auto finished =
        machines_[i]->attempt(shell_line(words), {.timeout = step_timeout, .input = input});
    if (!finished.ok())
      return Status(finished.status().code(), about(i, finished.status().message()));
    if (finished->exit_code == 0) return finished->out;
    const Status failed(Code::internal, about(i, error_of(*finished)));
    if (finished->exit_code != exit_of_bad_usage || !is_configured(i)) return failed;
    return followed_by(failed,
                       "If the node has an older version, run `shoal upgrade apply` first. To get "
                       "only a kubeconfig, name one node and no options");
  }

  // All nodes follow the first one at once. A worker needs no setting.
  Status begin_to_encrypt(size_t i) {
    const bool is_current = facts_[i].encrypts && facts_[i].nat_address == plan_.nat_addresses[i];
    if (!encrypts() || is_current || facts_[i].is_worker) return {};
    say_(about(i, "restarting the node with encryption; its pods keep running"));
    Settings settings = network_settings(plan_, i);
    settings.push_back({"encrypt", "true"});
    return change_settings(*machines_[i], settings);
  }

  // Behind 1:1 NAT, a machine cannot see the public address at which ssh has reached it.
  void add_external_address(size_t i, Settings& settings) {
    if (!value_of(settings, "external-address").empty() || is_witness(settings)) return;
    const uint32_t ip = facts_[i].dialed_address;
    const bool sees_it = std::ranges::count(facts_[i].addresses, ip, &InterfaceAddress::ip) > 0;
    if (sees_it || !is_public_address(ip) || ip == parse_ipv4(request_.api_host)) return;
    if (plan_.nat_addresses[i] != 0 || !machines_[i]->is_direct()) return;
    // A machine that joins an older cluster gets its version.
    if (!machines_[i]->run("shoald --help | grep -q -e --external-address").ok()) return;
    say_(about(i, "it is behind NAT, so its external address is " + print_ipv4(ip)));
    settings.push_back({"external-address", print_ipv4(ip)});
  }

  // Runs `shoal init` or `shoal join`, and returns its JSON.
  Result<json::Value> start_node(size_t i, std::vector<std::string> words, Settings settings,
                                 const std::string& input) {
    if (!is_configured(i)) {
      std::ranges::copy(network_settings(plan_, i), std::back_inserter(settings));
      settings.insert(settings.end(), request_.node_settings.begin(), request_.node_settings.end());
      add_external_address(i, settings);
    } else {
      SHOAL_TRY(begin_to_encrypt(i));
    }
    for (const auto& setting : settings) words.push_back("--set=" + setting.to_string());
    if (request_.skip_checks) words.push_back("--skip-checks");
    words.insert(words.end(), {"--reached-as=" + reached_as(i), "-o", "json"});
    SHOAL_ASSIGN(const auto printed, run_shoal(i, words, input));
    cluster_.nodes.push_back({facts_[i].name(), address(i), reached_as(i)});
    say_(about(i, fmt::format("the node {} is ready at {}", facts_[i].name(), address(i))));
    return json::parse(printed);
  }

  Status start_nodes() {
    if (is_new(0)) say_(about(0, "creating the cluster"));
    std::vector<std::string> init = {"shoal", "init", "--token-ttl=1h"};
    init.insert(init.end(), request_.init_words.begin(), request_.init_words.end());
    SHOAL_ASSIGN(const auto founded, start_node(0, init, settings_, request_.init_input));
    if (may_choose_vxlan()) SHOAL_TRY(mark_network_untested(*machines_.front()));
    cluster_.id = json::text_at(founded, "cluster");
    tokens_[TokenChoice{TokenRole::node}] = {json::text_at(founded, "tokenId"),
                                             json::text_at(founded, "token")};
    const Status joined = join_nodes(founded);
    for (const auto& [choice, token] : tokens_)
      (void)machines_.front()->run(shell_line({"shoal", "token", "revoke", token.id}));
    return joined;
  }

  Result<std::vector<TokenChoice>> choose_tokens() {
    if (restores()) return former_roles_;
    std::vector<TokenChoice> roles(machines_.size());
    if (std::all_of(facts_.begin() + 1, facts_.end(),
                    [](auto& each) { return !each.cluster.empty(); }))
      return roles;
    SHOAL_ASSIGN(const auto members, list_members(*machines_.front()));
    // If the first node was down when the facts were gathered, its files have not named all
    // members.
    facts_.front().members.clear();
    for (const auto& member : members) facts_.front().members.push_back(member.name);
    if (!request_.add) SHOAL_TRY(check_intent(facts_));
    SHOAL_TRY(in_parallel([&](size_t i) -> Status {
      if (i == 0) return {};
      SHOAL_ASSIGN(roles[i].role, choose_token(facts_[i], i >= machines_.size() - request_.workers,
                                               facts_, members));
      return {};
    }));
    return roles;
  }

  Result<std::string> token_for(const TokenChoice& choice) {
    if (!tokens_.contains(choice)) {
      const char* role = choice.role == TokenRole::node      ? "node"
                         : choice.role == TokenRole::witness ? "witness"
                                                             : "worker";
      SHOAL_ASSIGN(const auto printed, machines_.front()->run(fmt::format(
                                           "shoal token create --role {}{} --ttl 1h -o json", role,
                                           choice.pin.empty() ? "" : " --pin " + choice.pin)));
      SHOAL_ASSIGN(const auto made, json::parse(printed));
      tokens_[choice] = {json::text_at(made, "id"), json::text_at(made, "token")};
    }
    return tokens_[choice].text;
  }

  Status join_nodes(const json::Value& founded) {
    Settings shared;
    for (const auto& text : json::list_at(founded, "settings")) {
      SHOAL_ASSIGN(shared.emplace_back(), parse_setting(text.text_or_empty()));
    }
    SHOAL_ASSIGN(const auto roles, choose_tokens());
    for (size_t i = 1; i < machines_.size(); ++i) {
      // The member runs already. The command of 0.1.0 would refuse the option --timeout.
      std::vector<std::string> join = {"env", "SHOAL_JOIN_TIMEOUT=30s", "shoal", "join",
                                       json::text_at(founded, "join")};
      std::string token;
      if (roles[i].role != TokenRole::none) {
        say_(about(i, "joining"));
        join.push_back("--token-file=-");
        SHOAL_ASSIGN(token, token_for(roles[i]));
      }
      SHOAL_ASSIGN(const auto joined, start_node(i, join, is_new(i) ? shared : Settings(), token));
      cluster_.nodes.back().worker = json::at(joined, "worker") == json::Value(true);
      cluster_.nodes.back().witness = json::at(joined, "witness") == json::Value(true);
    }
    return {};
  }

  // Until then, the loss of the first machine would stop the cluster.
  Status wait_for_votes() {
    const auto has_replica = [](const CreatedNode& node) { return !node.worker && !node.witness; };
    if (std::ranges::count_if(cluster_.nodes, has_replica) < 3) return {};
    return retry(votes_patience, [&]() -> Status {
      SHOAL_ASSIGN(const auto status, machines_.front()->attempt("shoal status -o json"));
      const json::Value tree = json::parse_or_null(status.out);
      size_t voters = 0;
      for (const auto& node : json::list_at(tree, "nodes"))
        voters += json::text_at(node, "role") == "Leader" || json::text_at(node, "role") == "Voter";
      if (voters >= 3) return {};
      return {Code::unavailable,
              fmt::format("only {} nodes have a vote; `shoal raft status` shows why", voters)};
    });
  }

  const CreateRequest& request_;
  const ProgressCallback& say_;
  Settings settings_;  // for `shoal init`
  // These have an element for each destination.
  Machines machines_;
  std::vector<MachineFacts> facts_;
  NetworkPlan plan_;
  std::vector<std::optional<remote::Package>> packages_;  // only if a machine is new
  std::vector<TokenChoice> former_roles_;                 // only if restores()
  struct Token {
    std::string id, text;
  };
  std::map<TokenChoice, Token> tokens_;  // revoked at the end
  CreatedCluster cluster_;
};

}  // namespace

// The status shows no role for a member that is down, so the saved records are read too.
Result<std::vector<ListedMember>> list_members(remote::Machine& first) {
  SHOAL_ASSIGN(const auto saved, saved_members_of(first));
  std::vector<ListedMember> members;
  SHOAL_TRY(retry(status_patience, [&]() -> Status {
    SHOAL_ASSIGN(const auto status, first.attempt("shoal status -o json"));
    const json::Value tree = json::parse_or_null(status.out);
    for (const auto& node : json::list_at(tree, "nodes")) {
      const std::string name = json::text_at(node, "name"), role = json::text_at(node, "role");
      const bool is_down = role == "Dead" || role == "Unknown";
      members.push_back({name, is_down ? saved.contains(name) && saved.at(name).has_replica()
                                       : role != "Worker" && role != "Witness"});
    }
    if (!members.empty()) return {};
    return {Code::unavailable, "cannot list the members of the cluster: " + status.complaint()};
  }));
  return members;
}

Result<CreatedCluster> create_cluster(const CreateRequest& request, const ProgressCallback& say) {
  Creation creation(request, say);
  SHOAL_TRY(followed_by(creation.prepare(), unchanged));
  SHOAL_TRY(followed_by(creation.build(), repeatable));
  return creation.cluster();
}

}  // namespace shoal::install
