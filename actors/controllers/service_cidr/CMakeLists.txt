# Reports whether Services can get addresses from a ServiceCIDR.
shoal_module(service_cidr_controller PURE LINKS controllers kinds objects TEST_LINKS controllers_testing)
