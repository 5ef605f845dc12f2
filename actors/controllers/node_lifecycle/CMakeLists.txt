# Taints nodes that are not ready, and evicts or replaces their pods.
shoal_module(node_lifecycle PURE
             LINKS controllers objects kinds scheduler walk planted cluster_rules replicated_rules
             TEST_LINKS controllers_testing replicaset_controller statefulset_controller daemonset_controller
               job_controller)
