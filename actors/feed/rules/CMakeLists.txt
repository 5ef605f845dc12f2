# Decides which objects a worker sees, and which workers a change affects.
shoal_module(feed_rules PURE
             LINKS base kinds walk objects feed_protocol cluster_rules authorization dns_settings persistent_volume
               load_balancer_controller api_settings
             TEST_LINKS yaml sealing)
