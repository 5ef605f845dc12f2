# StatefulSet: pods with a fixed name and their own volume claims. Pure.
shoal_module(statefulset_controller PURE LINKS controllers revisions kinds objects walk TEST_LINKS controllers_testing)
