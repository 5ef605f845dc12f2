# DaemonSet: one pod on each node that matches. Pure.
shoal_module(daemonset_controller PURE
             LINKS controllers revisions scheduler kinds objects walk
             TEST_LINKS controllers_testing)
