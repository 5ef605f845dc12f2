# Deployment: replaces replica sets in steps when a template changes. Pure.
shoal_module(deployment_controller PURE
             LINKS controllers replicated_rules kinds objects walk message
             TEST_LINKS controllers_testing replicaset_controller)
