# HorizontalPodAutoscaler: sets the replicas of a workload from the resources that its pods use. Pure.
shoal_module(autoscaler_controller PURE
             LINKS controllers kinds objects walk registry usage
             TEST_LINKS controllers_testing replicaset_controller)
