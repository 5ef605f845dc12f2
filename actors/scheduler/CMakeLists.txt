# The scheduler decides on which node a pending pod runs. model/ describes nodes and pods. plugins/ has one file for each
# filter and score, listed in plugins/plugins.cpp. devices/ allocates ResourceClaims. runner/ has the actor.
shoal_subfolders()
shoal_module(scheduler PURE
             LINKS base values descriptor kinds walk objects store registry obstacles log_format cel oci
             TEST_LINKS golden scheduler_testing scheduler_config)
