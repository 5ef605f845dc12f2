# The life cycle of CustomResourceDefinitions.
shoal_module(custom_resource_controller PURE
             LINKS controllers objects kinds custom_kinds garbage_collector
             TEST_LINKS controllers_testing)
