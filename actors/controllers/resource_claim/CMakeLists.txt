# ResourceClaims: creates them from templates for pods, and releases them when the pods end. Pure.
shoal_module(resource_claim_controller PURE LINKS controllers kinds objects TEST_LINKS controllers_testing)
