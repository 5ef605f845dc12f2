# Pods whose node is gone.
shoal_module(pod_garbage PURE LINKS controllers objects kinds TEST_LINKS controllers_testing)
