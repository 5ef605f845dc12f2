# Assembles a node. shoald, its witness and the simulator all run the table in services.cpp.
shoal_module(node_services
             LINKS feed worker_writes node_state node_identity node_hosting node_images node_streams node_api node_credentials api_relay node_inspection control_plane watchdog webhook
               webhook_client aggregator metrics_api kubelet_api quarantine fault_api fault_injector actor_faults machine_faults
               host_faults external_sessions node_backup volume_backups node_replicated process_runtime supervision metrics logging
               health_board
             MESSAGES self_check.capnp)
