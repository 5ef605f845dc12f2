// The services that inject faults (docs/reference/faults.md).

#include <climits>

#include "node/daemon/services/services.hpp"
#include "node/guard/memory_folder.hpp"
#include "node/guard/watchdog/watchdog.hpp"
#include "node/operations/chaos/actors/actor_faults.hpp"
#include "node/operations/chaos/api/fault_api.hpp"
#include "node/operations/chaos/host/host_families.hpp"
#include "node/operations/chaos/injector/injector.hpp"
#include "node/operations/chaos/machine/machine_faults.hpp"
#include "storage/replica/apply_page.hpp"

namespace shoal::daemon {
namespace {

// Returns the folder of the ledger, in which families may keep files too. It is empty if the
// machine has no tmpfs, or if the node can have no faults.
std::string faults_folder(const options::Options& options) {
  if (!options.allow_faults && !guard::under_guard()) return "";
  char path[PATH_MAX];
  if (!guard::make_memory_folder((options.data_dir + "/guard").c_str(), path, sizeof path))
    return "";
  return std::string(path) + "/faults";
}

std::vector<NodeName> member_names(const Parts& node) {
  std::vector<NodeName> names;
  for (const auto& [name, member] : node.cluster->members()) names.push_back(name);
  return names;
}

std::set<NodeName> replica_names(const Parts& node) {
  std::set<NodeName> names;
  for (const auto& [name, member] : node.cluster->members())
    if (member.has_replica()) names.insert(name);
  return names;
}

chaos::HostSetup host_setup(Parts& node) {
  const options::Options& options = node.options;
  chaos::HostSetup setup;
  setup.real_pods = node.agents && !node.agents->own_setup().simulated;
  if (setup.real_pods) setup.pods_cgroup = node.agents->own_setup().cgroup_parent;
  if (setup.real_pods && options.runtime == options::RuntimeChoice::cri)
    setup.cri_socket = options.containers.socket;
  setup.cgroup_driver = options.containers.cgroup_driver;
  setup.link_faults = node.cluster->link_faults();
  setup.excuse_death = [page = options.data_dir + "/apply.page"] {
    replica::excuse_death(page, true);
  };
  setup.members = [&node] { return node.cluster->members(); };
  setup.view = [&node] { return node.state->view(); };
  setup.runtime_uid = [&node](const Uid& uid) { return node.agents->runtime_uid(uid); };
  return setup;
}

// An idle node reads its wall clock only every few seconds, so a short fault would often have no
// effect. The time of this Event shows the wrong clock from outside.
void record_wrong_clock(const Parts& node, const std::string& fault) {
  if (!node.runs_pods) return;
  if (const auto own = node.state->view().snapshot().get("/nodes/" + node.options.name))
    agent::EventRecorder(node.pod_events)(
        "", node.options.name, own->uid,
        {true, "ClockFault", "The fault " + fault + " changes the clock of this node", ""});
}

// A witness has no agents and no API.
std::vector<chaos::FamilyRow> families_of(Parts& node) {
  using live::FaultFamily;
  const FaultyParts parts = node.environment.faulty_parts();
  const std::string folder = faults_folder(node.options);
  std::vector<chaos::FamilyRow> rows;
  const auto system = [&node]() -> System& { return *node.system; };
  rows.push_back({FaultFamily::actor, "actors",
                  chaos::make_actor_faults({system,
                                            folder,
                                            node.options.data_dir + "/apply.page",
                                            {},
                                            chaos::declared_messages()})});
  rows.push_back({FaultFamily::disk, "disk",
                  chaos::make_disk_faults(
                      {parts.disk, !node.state->self().worker, guard::under_guard(), folder})});
  rows.push_back({FaultFamily::clock, "clock",
                  chaos::make_clock_faults(*parts.clock,
                                           std::bind_front(record_wrong_clock, std::cref(node)))});
  const chaos::HostSetup host = host_setup(node);
  rows.push_back({FaultFamily::process, "processes", chaos::make_process_family(host)});
  rows.push_back({FaultFamily::link, "links", chaos::make_link_family(host)});
  rows.push_back({FaultFamily::pod, "pods", chaos::make_pod_family(host)});
  return rows;
}

}  // namespace

Status open_faults(Parts& node) {
  const auto targets = [&node] {
    return chaos::targets_of(node.options.name, member_names(node), node.state->view());
  };
  node.faults = std::make_shared<chaos::FaultInjector>(chaos::InjectorSetup{
      node.options.name, node.options.allow_faults, faults_folder(node.options),
      node.state->identity().secrets.cluster, targets});
  return {};
}

Status add_faults(Parts& node) {
  if (node.faults->needs_families()) node.add(node.faults->add_families(families_of(node)));
  return {};
}

Status add_fault_api(Parts& node) {
  node.api->answer_faults = std::bind_front(
      chaos::answer_faults,
      chaos::FaultNodes{std::bind_front(member_names, std::cref(node)),
                        std::bind_front(&cluster::Cluster::ask_faults, node.cluster.get()),
                        std::bind_front(replica_names, std::cref(node))});
  return {};
}

Status start_faults(Parts& node) {
  node.faults->start();
  return {};
}

}  // namespace shoal::daemon
