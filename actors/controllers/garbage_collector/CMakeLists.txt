# Objects whose owners are gone, and the three ways in which an owner goes.
shoal_module(garbage_collector PURE LINKS controllers objects kinds TEST_LINKS controllers_testing)
