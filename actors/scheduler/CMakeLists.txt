# The scheduler: which node a pending pod runs on. The choice is pure (cluster, plugins, queue,
# schedule); scheduler_actor reads, asks for it and proposes it. plugins/ holds one file for each
# filter and score, listed in plugins/plugins.cpp. devices/ allocates ResourceClaims.
shoal_subfolders()
file(GLOB plugins CONFIGURE_DEPENDS plugins/*.cpp devices/*.cpp)
shoal_module(scheduler PURE LINKS vocab values descriptor kinds walk objects store registry log_format cel
             SOURCES ${plugins}
             ACTOR_LINKS actor metrics TEST_LINKS supervision_actor scheduler_testing scheduler_config)
