# ReplicaSet: keeps a number of identical pods running. Pure.
shoal_module(replicaset_controller PURE LINKS controllers kinds objects walk TEST_LINKS controllers_testing)
