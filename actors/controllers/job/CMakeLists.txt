# Job: runs pods until enough of them have succeeded, and removes finished Jobs. Pure.
shoal_module(job_controller PURE
             LINKS controllers replicaset_controller kinds objects walk
             TEST_LINKS controllers_testing)
