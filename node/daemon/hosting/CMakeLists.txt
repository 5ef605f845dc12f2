# Runs pods on this machine: the agents, their container runtime, and the network and folders of pods.
shoal_module(node_hosting
             LINKS doctor api_address node_state options agent process_runtime cri_runtime fencing network node_volumes node_ingress
               dns_sync network_tunnel guard_page node_sync node_plugins usage supervision logging)
shoal_subfolders()
