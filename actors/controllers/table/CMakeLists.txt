# The table of all controllers, and the tests that each of them must pass. Pure.
shoal_module(controller_table PURE
             LINKS controllers attach_detach autoscaler_controller certificate_controller cronjob_controller
               custom_resource_controller daemonset_controller deployment_controller disruption_controller
               endpoint_slice flow_schema_controller garbage_collector ingress_controller job_controller
               load_balancer_controller namespace_controller node_lifecycle persistent_volume pod_garbage public_row
               replicaset_controller resource_claim_controller device_taint_controller resource_quota_controller
               role_aggregation service_account_controller service_cidr_controller statefulset_controller
               storage_migration_controller token_secret_controller volume_protection replicated_volume
             TEST_LINKS controllers_testing
             TEST_EXTERNAL jemalloc
             LONG_TESTS *.may_* *half_of_its_writes_conflict* *outcomes_are_unknown* *owners_are_deleted_early*
               *change_of_each_property* *ten_thousand_jobs*)
set_tests_properties(controller_table_test PROPERTIES COST 100)
