# Serves Ingresses and Gateways with HAProxy.
shoal_module(node_ingress
             LINKS node_sync node_child haproxy_config routing acme network_rules network_kernel cluster_rules
                   http_server shim_host tls metrics logging api_settings
             EXTERNAL fmt
             TEST_LINKS controllers_testing
             LONG_TESTS RealHaproxy.*after_random_changes* RealHaproxy.*a_hundred_plain_changes*)
shoal_subfolders()
