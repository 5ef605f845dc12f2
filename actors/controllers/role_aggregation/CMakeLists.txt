# Combines the rules of ClusterRoles.
shoal_module(role_aggregation PURE LINKS controller_sdk kinds walk TEST_LINKS controllers_testing public_row)
