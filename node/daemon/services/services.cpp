// The services of a node, in the order in which they open. shoald, its witness and the simulator
// all run this table. A row applies if the node has one of its roles and its environment provides
// all of its needs. Actors appear in the supervision tree in this order, and stop in the reverse
// one.

#include "node/daemon/services/services.hpp"

namespace shoal::daemon {
namespace {

constexpr unsigned serving_roles = role_replica | role_worker;  // they have a state and run pods
constexpr unsigned raft_roles = role_replica | role_witness;    // they have a Raft log
constexpr unsigned all_roles = role_replica | role_worker | role_witness;
constexpr Needs needs_network = needs_cryptography | needs_sockets;

// clang-format off
constexpr Service service_table[] = {
    // The parts that actors work with.
    {open_crash_history,       all_roles,     needs_host},
    {choose_admission_plugins, role_replica},
    {open_state,               all_roles},
    {adapt_options_to_worker,  role_worker},
    {open_kubelet_port,        role_worker,   needs_host | needs_network},
    {skip_charged_objects,     serving_roles, needs_host},
    {open_keys,                role_replica,  needs_cryptography},
    {check_cluster_epoch,      serving_roles, needs_cryptography | needs_sockets | needs_host},
    {open_actor_system,        all_roles},
    {open_metrics,             serving_roles},
    {open_webhooks,            role_replica,  needs_sockets},
    {open_control_plane,       role_replica},
    {open_faults,              all_roles,     needs_host},
    {open_links,               all_roles},
    {open_images,              serving_roles, needs_pods | needs_host | needs_network},
    {open_agents,              serving_roles},

    // The supervision tree, and the changes of the state that each branch is notified of.
    {add_log,                  all_roles,     needs_host},
    {add_disk,                 all_roles,     needs_host},
    {add_links,                all_roles,     needs_sockets},
    {add_raft,                 raft_roles},
    {add_upstream,             role_worker},
    {add_writes,               role_worker},
    {add_proposer,             role_replica},
    {add_feed,                 role_replica},
    {add_cluster,              all_roles},
    {add_webhooks,             role_replica,  needs_sockets},
    {add_api,                  role_replica},
    {add_authentication,       role_replica,  needs_cryptography},
    {add_worker_writes,        role_replica},
    {add_bootstrap,            role_replica},
    {add_certificates,         role_replica,  needs_cryptography},
    {add_key_rotation,         role_replica,  needs_cryptography | needs_host},
    {add_cache,                serving_roles},
    {add_guard,                all_roles,     needs_host},
    {add_quarantine,           serving_roles, needs_host},
    {add_scrub,                all_roles},
    {add_streams,              serving_roles, needs_cryptography | needs_sockets},
    {add_credentials_issuer,   role_replica,  needs_host | needs_network},
    {add_worker_ports,         role_worker,   needs_host | needs_network},
    {add_extensions,           role_replica,  needs_cryptography | needs_sockets},
    {add_inspection,           role_replica,  needs_sockets},
    {add_controllers,          role_replica},
    {add_controller_sessions,  role_replica,  needs_cryptography | needs_sockets},
    {add_image_api,            role_replica,  needs_pods | needs_host | needs_network},
    {add_machine,              serving_roles, needs_pods | needs_host},
    {add_backups,              serving_roles, needs_pods | needs_host | needs_network},
    {add_agents,               serving_roles, needs_pods},
    {add_self_check,           all_roles,     needs_host},
    {add_faults,               all_roles,     needs_host},
    {add_fault_api,            role_replica,  needs_host},

    // The node begins to work.
    {await_first_state,        role_worker,     needs_host},
    {run_actors,               all_roles},
    {start_faults,             all_roles,     needs_host},
    {open_api_ports,           role_replica,  needs_cryptography | needs_sockets},
};
// clang-format on

}  // namespace

std::span<const Service> all_services() {
  return service_table;
}

}  // namespace shoal::daemon
