# Assigns addresses to Services of type LoadBalancer. Pure.
shoal_module(load_balancer_controller PURE LINKS api_settings obstacles controllers kinds objects cluster_rules
             EXTERNAL fmt TEST_LINKS controllers_testing)
