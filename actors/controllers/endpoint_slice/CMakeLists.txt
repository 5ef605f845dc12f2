# Maintains the EndpointSlices and the Endpoints of Services.
shoal_module(endpoint_slice PURE LINKS controllers objects kinds walk TEST_LINKS controllers_testing)
