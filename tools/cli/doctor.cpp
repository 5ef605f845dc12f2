// `shoal doctor` says what is wrong with a machine or with the nodes of a cluster.

#include <unistd.h>

#include "node/operations/doctor/machine/examination.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/cli/api_session.hpp"
#include "tools/cli/command.hpp"

namespace shoal::cli {
namespace {

using FindingLevel = doctor::Finding::Level;

constexpr const char* installed_settings = "/etc/shoal/shoald.conf";
constexpr const char* planned_settings[] = {"advertise", "cluster-cidr",
                                            "service-cluster-ip-range"};

doctor::Finding finding_of_node(const json::Value& node) {
  const std::string name = json::text_at(json::at(node, "metadata"), "name");
  std::map<std::string, json::Value> conditions;
  for (const auto& each : json::list_at(json::at(node, "status"), "conditions"))
    conditions[json::text_at(each, "type")] = each;
  const auto &ready = conditions["Ready"],
             &problem = conditions[std::string(doctor::problem_condition)];
  if (json::text_at(ready, "status") != "True")
    return {"nodes", FindingLevel::error,
            name + " is not ready: " + json::text_at(ready, "message", "it has no status yet"),
            "run `shoal doctor` and `journalctl -u shoal` on that machine"};
  if (json::text_at(problem, "status") == "True")
    return {"nodes", FindingLevel::error, name + ": " + json::text_at(problem, "message")};
  if (problem.is_null()) return {"nodes", FindingLevel::note, name + " has not checked itself"};
  if (const auto remarks = json::text_at(problem, "message"); remarks != doctor::no_problem_message)
    return {"nodes", FindingLevel::warning, name + ": " + remarks};
  return {"nodes", FindingLevel::ok, name + " has found no problem"};
}

// Returns what the nodes have found. With a name in `only`, omits the other nodes.
Result<doctor::Findings> ask_nodes(const Arguments& arguments, const std::string& only) {
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  session.set_timeout(std::chrono::seconds(10));
  SHOAL_ASSIGN(const auto text, session.send("GET", "/api/v1/nodes?resourceVersion=0"));
  SHOAL_ASSIGN(const auto list, json::parse(text));
  doctor::Findings findings;
  for (const auto& node : json::list_at(list, "items"))
    if (only.empty() || json::text_at(json::at(node, "metadata"), "name") == only)
      findings.push_back(finding_of_node(node));
  if (const auto current = session.send("GET", "/api/v1/nodes?limit=1"); !current.ok()) {
    std::erase_if(findings, [](const auto& each) { return each.level == FindingLevel::ok; });
    findings.push_back({"quorum", FindingLevel::error,
                        "the state of the nodes is unknown: " + current.status().message(),
                        "run `shoal status`, and start the nodes that are down"});
  }
  return findings;
}

// For the checks before a node starts, its state is only a warning: it may still be starting.
doctor::Findings ask_own_node(const options::Options& options, bool before_start) {
  const auto own = Arguments::parse(with_cluster_options({}), {"--data-dir", options.data_dir});
  auto findings = ask_nodes(own.value(), before_start ? options.name : "");
  if (!findings.ok())
    findings = doctor::Findings{{"nodes", FindingLevel::error,
                                 "shoald does not answer: " + findings.status().message(),
                                 "read `journalctl -u shoal`"}};
  for (auto& each : *findings)
    if (before_start) each.level = std::min(each.level, FindingLevel::warning);
  return *findings;
}

// Returns the options that a node on this machine would have.
Result<options::Options> planned_options(const Arguments& arguments) {
  std::vector<std::string> flags{"--manage-network", "--name=node"};
  if (arguments.has("config"))
    flags = {"--config", arguments.get("config"), "--name=node"};
  else if (access(installed_settings, F_OK) == 0)
    flags = {"--config", installed_settings, "--name=node"};
  for (const std::string name : planned_settings)
    if (arguments.has(name)) flags.push_back("--" + name + "=" + arguments.get(name));
  if (arguments.has("vxlan")) flags.push_back("--vxlan");
  SHOAL_ASSIGN(auto invocation, options::parse(flags));
  return std::move(invocation.options);
}

Result<doctor::Examination> examine_here(const Arguments& arguments,
                                         const std::optional<options::Options>& running) {
  std::vector<uint32_t> peers;
  for (const auto& text : arguments.all("peer")) {
    if (!parse_ipv4(text))
      return Status(Code::bad_request, "--peer needs an IPv4 address, not '" + text + "'");
    peers.push_back(*parse_ipv4(text));
  }
  if (arguments.has("advertise") && !parse_ipv4(arguments.get("advertise")))
    return Status(Code::bad_request, "--advertise needs an IPv4 address");
  if (geteuid() != 0)
    return Status(Code::forbidden,
                  "examining this machine needs root; to ask a cluster, use --kubeconfig");
  SHOAL_ASSIGN(const auto options, running ? *running : planned_options(arguments));
  SHOAL_ASSIGN(auto result, doctor::examine(options, running.has_value(), peers));
  const bool before_start = !peers.empty() || arguments.has("advertise");
  if (running)
    doctor::append(result.findings, ask_own_node(options, before_start));
  else if (!before_start && access((options.data_dir + "/identity").c_str(), F_OK) == 0)
    result.findings.push_back({"nodes", FindingLevel::error, "The node here does not run",
                               "read `journalctl -u shoal`, and run `systemctl start shoal`"});
  return result;
}

std::string json_of(const doctor::Examination& result) {
  json::Array networks, findings;
  for (const auto& range : result.networks) networks.emplace_back(range.to_string());
  for (const auto& [check, level, message, fix] : result.findings)
    findings.emplace_back(json::Members{
        {"check", check}, {"level", doctor::name_of(level)}, {"message", message}, {"fix", fix}});
  return json::print(json::Members{{"ok", !doctor::has_error(result.findings)},
                                   {"address", result.address ? print_ipv4(result.address) : ""},
                                   {"mtu", int64_t{result.mtu}},
                                   {"networks", std::move(networks)},
                                   {"needsVxlan", result.needs_vxlan},
                                   {"findings", std::move(findings)}}) +
         "\n";
}

Result<int> run_doctor(const Arguments& arguments) {
  if (!arguments.words().empty()) return Status(Code::bad_request, "doctor takes only flags");
  if (arguments.has("output") && !arguments.json())
    return Status(Code::bad_request, "--output can only be json");
  const auto has = [&](const char* name) { return arguments.has(name); };
  const bool names_cluster = has("kubeconfig") || has("name") || has("context") || has("data-dir");
  const bool names_machine =
      has("peer") || has("vxlan") || has("config") || std::ranges::any_of(planned_settings, has);
  if (names_cluster && names_machine)
    return Status(Code::bad_request, "specify either a cluster or the settings of this machine");
  const auto running = names_cluster ? std::nullopt : doctor::running_node_options();
  const char* variable = std::getenv("KUBECONFIG");
  doctor::Examination result;
  if (names_cluster || (!names_machine && !running && variable && *variable)) {
    SHOAL_ASSIGN(result.findings, ask_nodes(arguments, ""));
  } else {
    SHOAL_ASSIGN(result, examine_here(arguments, running));
  }
  print(arguments.json() ? json_of(result) : doctor::to_text(result.findings));
  return doctor::has_error(result.findings) ? exit_failed : 0;
}

}  // namespace

Command doctor_command() {
  return {
      .name = "doctor",
      .usage = "[--peer IP]... [--advertise IP] [-o json]",
      .summary = "Says what is wrong with a machine or a cluster's nodes, and how to fix it",
      .help =
          "As root, it examines this machine, with or without a node: programs and their\n"
          "versions, memory, ports, firewalls, networks that overlap those of pods or Services,\n"
          "and CNI files. It starts a sandbox in containerd and removes it again, and changes\n"
          "nothing else. With --peer, it also tests the way to other machines.\n\n"
          "Each node tests its network with real packets all the time. If a node runs here, or\n"
          "if you name a cluster, doctor prints what the nodes have found.\n\n"
          "The exit code is 1 if a finding is an error, and 2 if doctor could not run.\n\n"
          "  shoal doctor\n"
          "  shoal doctor --peer 10.0.0.2 --peer 10.0.0.3\n"
          "  shoal doctor --kubeconfig admin.kubeconfig\n",
      .options = with_cluster_options(
          {{"peer", "IP", "a machine that is or will be a node; may be repeated", "", true},
           {"advertise", "IP", "the address that the node on this machine will have"},
           {"cluster-cidr", "RANGE", "the range that pods will have"},
           {"service-cluster-ip-range", "RANGE", "the range that Services will have"},
           {"vxlan", "", "the nodes will use VXLAN"}}),
      .run_with_code = run_doctor};
}

}  // namespace shoal::cli
