# What becomes of the pods of a node that is not ready, and the taints that say so.
shoal_module(node_lifecycle PURE
             LINKS controllers objects kinds scheduler walk planted cluster_rules
             TEST_LINKS controllers_testing replicaset_controller statefulset_controller daemonset_controller
               job_controller)
