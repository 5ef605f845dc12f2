# Makes machines the nodes of a cluster, and undoes that: `shoal create`, `init`, `join` and `reset`.
shoal_module(installer LINKS base json yaml install_rules doctor_rules remote api_client local_cluster network_firewall
                             cluster cluster_health cri_runtime
             EXTERNAL fmt)
add_subdirectory(rules)
