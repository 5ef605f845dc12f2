# Renders the routing rules as the configuration of HAProxy, and changes as runtime commands. Pure.
shoal_module(haproxy_config PURE
             LINKS base routing network_rules
             EXTERNAL fmt
             TEST_LINKS controllers_testing golden)
