# Reports whether the priority level of a FlowSchema exists.
shoal_module(flow_schema_controller PURE LINKS controllers kinds objects TEST_LINKS controllers_testing)
