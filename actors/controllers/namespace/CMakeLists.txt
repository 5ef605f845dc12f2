# Deletes the content of namespaces that are being deleted.
shoal_module(namespace_controller PURE LINKS controllers objects kinds TEST_LINKS controllers_testing)
