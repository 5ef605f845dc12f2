# ReplicaSet: keeps a number of pods alike. Pure.
shoal_module(replicaset_controller PURE LINKS controllers kinds objects walk TEST_LINKS controllers_testing)
