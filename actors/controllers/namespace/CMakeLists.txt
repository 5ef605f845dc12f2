# The end of namespaces.
shoal_module(namespace_controller PURE LINKS controllers objects kinds TEST_LINKS controllers_testing)
