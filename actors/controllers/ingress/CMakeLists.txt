# The routes that Ingresses define, and the controller that reports their addresses. Pure.
shoal_module(ingress_controller PURE LINKS controllers kinds objects TEST_LINKS controllers_testing)
