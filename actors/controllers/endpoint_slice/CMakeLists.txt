# The addresses behind services: endpoint slices, and the older endpoints objects.
shoal_module(endpoint_slice PURE LINKS controllers objects kinds walk TEST_LINKS controllers_testing)
