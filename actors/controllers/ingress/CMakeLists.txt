# The controllers that write the status of Ingresses and of the objects of the Gateway API. Pure.
shoal_module(ingress_controller PURE
             LINKS controllers kinds objects routing obstacles custom_kinds load_balancer_controller
             TEST_LINKS controllers_testing)
