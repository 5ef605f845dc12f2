# What every namespace is given.
shoal_module(service_account_controller PURE LINKS controllers objects kinds TEST_LINKS controllers_testing)
