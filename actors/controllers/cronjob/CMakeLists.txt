# CronJob: creates Jobs on a schedule. Pure.
shoal_module(cronjob_controller PURE
             LINKS controllers job_controller kinds objects
             EXTERNAL cctz
             TEST_LINKS controllers_testing)
