# Computes the usage of ResourceQuotas. Pure.
shoal_module(resource_quota_controller PURE
             LINKS controllers kinds objects admission
             TEST_LINKS controllers_testing rest)
