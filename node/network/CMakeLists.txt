# The network of a node: routes to other nodes, Services and NetworkPolicies.
shoal_module(network
             LINKS node_sync network_rules network_kernel cluster_rules http_server logging
                   agent_parts runtime_mailbox api_settings
             EXTERNAL fmt)
shoal_subfolders()
