# Deletes pods whose node is gone, and the oldest of too many ended pods.
shoal_module(pod_garbage PURE LINKS controllers objects kinds replicated_rules TEST_LINKS controllers_testing)
