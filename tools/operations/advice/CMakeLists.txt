# The decisions of `shoal why` and `shoal rebalance`, made on a copy of a cluster's objects. Pure.
shoal_module(advice PURE
             LINKS controllers job_controller persistent_volume pool_overview scheduler obstacles objects kinds json walk store
             EXTERNAL fmt
             TEST_LINKS controllers_testing)
