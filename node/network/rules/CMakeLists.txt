# Computes a node's nftables rules for Services and NetworkPolicies, and how they change. Pure.
shoal_module(network_rules PURE
             LINKS base kinds objects store walk cluster_rules load_balancer_controller
             EXTERNAL fmt
             TEST_LINKS golden controllers_testing)
