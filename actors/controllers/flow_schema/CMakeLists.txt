# Reports whether the priority level of a FlowSchema exists.
shoal_module(flow_schema_controller PURE LINKS controller_sdk kinds TEST_LINKS controllers_testing public_row)
