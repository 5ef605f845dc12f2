#pragma once
// The table of a node's services (services.cpp), and the functions that its rows name.

#include <span>

#include "node/daemon/services/parts.hpp"

namespace shoal::daemon {

enum Role : unsigned { role_replica = 1 << 0, role_worker = 1 << 1, role_witness = 1 << 2 };

struct Service {
  Status (*open)(Parts& node);  // an error aborts the start of the node
  unsigned roles;
  Needs needs = needs_nothing;
};

std::span<const Service> all_services();

// replica_services.cpp
Status open_state(Parts& node);
Status check_cluster_epoch(Parts& node);
Status open_links(Parts& node);
Status add_disk(Parts& node);
Status add_links(Parts& node);
Status add_raft(Parts& node);
Status add_upstream(Parts& node);
Status add_proposer(Parts& node);
Status add_feed(Parts& node);
Status add_cluster(Parts& node);
Status add_cache(Parts& node);
Status add_scrub(Parts& node);
// identity_services.cpp
Status open_keys(Parts& node);
Status add_authentication(Parts& node);
Status add_certificates(Parts& node);
Status add_key_rotation(Parts& node);
// api_services.cpp
Status choose_admission_plugins(Parts& node);
Status open_webhooks(Parts& node);
Status add_webhooks(Parts& node);
Status add_api(Parts& node);
Status add_inspection(Parts& node);
Status add_streams(Parts& node);
Status add_extensions(Parts& node);
Status open_api_ports(Parts& node);
// worker_port_services.cpp
Status adapt_options_to_worker(Parts& node);
Status open_kubelet_port(Parts& node);
Status add_credentials_issuer(Parts& node);
Status add_worker_ports(Parts& node);
// write_services.cpp
Status add_writes(Parts& node);
Status add_worker_writes(Parts& node);
// workload_services.cpp
Status open_control_plane(Parts& node);
Status open_agents(Parts& node);
Status add_bootstrap(Parts& node);
Status add_controllers(Parts& node);
Status add_controller_sessions(Parts& node);
Status add_machine(Parts& node);
Status add_agents(Parts& node);
// backup_services.cpp
Status add_backups(Parts& node);
// image_services.cpp
Status open_images(Parts& node);
Status add_image_api(Parts& node);
// quarantine_services.cpp
Status skip_charged_objects(Parts& node);
Status add_quarantine(Parts& node);
// chaos_services.cpp
Status open_faults(Parts& node);
Status add_faults(Parts& node);
Status add_fault_api(Parts& node);
Status start_faults(Parts& node);
// self_check_actor.cpp
Status add_self_check(Parts& node);
// process_services.cpp
Status open_crash_history(Parts& node);
Status open_actor_system(Parts& node);
Status open_metrics(Parts& node);
Status add_log(Parts& node);
Status add_guard(Parts& node);
Status await_first_state(Parts& node);
Status run_actors(Parts& node);

}  // namespace shoal::daemon
