# When a quarantine begins and ends, and how users see it. Pure.
shoal_module(quarantine_rules PURE LINKS base kinds objects walk cluster_rules EXTERNAL fmt
             TEST_LINKS controllers_testing namespace_controller network_rules routing scheduler)
