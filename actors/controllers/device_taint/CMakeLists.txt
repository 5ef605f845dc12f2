# Evicts the pods that use a device with a NoExecute taint. Pure.
shoal_module(device_taint_controller PURE LINKS controllers kinds objects node_lifecycle TEST_LINKS controllers_testing)
