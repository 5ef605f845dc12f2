#include "tools/machines/install/creation_steps.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "tools/machines/install/own_machine.hpp"

namespace shoal::install {
namespace {

using health::Area;
using health::CheckState;

constexpr Duration verdict_patience = 60s;
const std::string untested_mark = std::string(setup_folder) + "/network-untested";

struct ReportedStatus {
  size_t members = 0;
  health::Verdict verdict;  // empty if the nodes have an older version
};

// A machine's own DNS need not know the name of the API. The workstation tests that name.
health::Verdict excuse_unreached_address(health::Verdict verdict) {
  for (auto& [node, check] : verdict.findings)
    if (node.empty() && check.area == Area::address && check.state >= CheckState::unknown)
      check.state = CheckState::warning;
  return verdict;
}

// Returns the first status whose verdict is final, or else the last one.
Result<ReportedStatus> await_status(remote::Machine& first,
                                    const std::function<bool(const health::Verdict&)>& is_final) {
  Result<ReportedStatus> status = ReportedStatus();
  client::poll_until(verdict_patience, 1s, [&] {
    const auto finished = first.attempt("shoal status -o json");
    const json::Value tree = json::parse_or_null(finished.ok() ? finished->out : "");
    if (tree.is_null()) {
      status = Status(Code::unavailable,
                      "cannot check the cluster: " +
                          (finished.ok() ? finished->complaint() : finished.status().message()));
      return false;
    }
    status = ReportedStatus{
        json::list_at(tree, "nodes").size(),
        excuse_unreached_address(health::Verdict::from_json(json::at(tree, "verdict")))};
    return is_final(status->verdict);
  });
  return status;
}

bool own_parts_work(const health::Verdict& verdict, const std::vector<CreatedNode>& nodes) {
  return std::ranges::none_of(verdict.findings, [&](const health::Finding& each) {
    const auto& [node, check] = each;
    if (check.area == Area::storage || check.area == Area::backups ||
        check.area == Area::credentials)
      return false;
    return (node.empty() || std::ranges::count(nodes, node, &CreatedNode::name) > 0) &&
           check.state > CheckState::warning;
  });
}

}  // namespace

Status mark_network_untested(remote::Machine& first) {
  return first.run("touch " + untested_mark).status();
}

Status choose_tunnel(const Machines& machines, const CreatedCluster& cluster,
                     const ProgressCallback& say) {
  remote::Machine& first = *machines.front();
  SHOAL_ASSIGN(const auto mark, first.attempt("test -e " + untested_mark));
  if (mark.exit_code != 0 || std::ranges::count(cluster.nodes, false, &CreatedNode::witness) < 2)
    return {};
  say("testing the network between pods");
  SHOAL_ASSIGN(const auto status, await_status(first, [](const health::Verdict& verdict) {
                 return !verdict.is_pending(Area::network);
               }));
  // All nodes must agree, so this needs the machines of all members.
  if (!status.verdict.isolated_nodes().empty() && status.members == machines.size()) {
    say("the network drops the packets of pods, so they will use VXLAN");
    for (size_t i = 0; i < machines.size(); ++i) {
      if (cluster.nodes[i].witness) continue;
      SHOAL_TRY(
          machines[i]->run(fmt::format("grep -q '^ *vxlan *=' {0} || printf '\\nvxlan = true\\n' "
                                       ">> {0}; systemctl restart shoal",
                                       config_file)));
    }
    SHOAL_TRY(await_status(first, [](const health::Verdict& verdict) {
      return verdict.state_of(Area::nodes) <= CheckState::warning;
    }));
  } else if (status.verdict.state_of(Area::network) > CheckState::warning) {
    return {};
  }
  return first.run("rm -f " + untested_mark).status();
}

Status check_created(remote::Machine& first, CreatedCluster& cluster) {
  SHOAL_ASSIGN(const auto status, await_status(first, [&](const health::Verdict& verdict) {
                 return own_parts_work(verdict, cluster.nodes);
               }));
  std::ranges::copy(status.verdict.findings, std::back_inserter(cluster.verdict.findings));
  cluster.verdict.add_missing_areas("The nodes are too old to check it. See `shoal upgrade`.");
  if (own_parts_work(cluster.verdict, cluster.nodes)) return {};
  return {Code::unavailable, "the nodes run, but not all checks have passed:\n" +
                                 cluster.verdict.to_text() +
                                 "--skip-checks would ignore these problems"};
}

}  // namespace shoal::install
