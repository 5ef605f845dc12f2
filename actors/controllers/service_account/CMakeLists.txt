# Creates the default service account and the CA certificate in every namespace.
shoal_module(service_account_controller PURE LINKS controllers objects kinds TEST_LINKS controllers_testing)
