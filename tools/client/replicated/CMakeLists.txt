# The decisions and the output of `shoal storage`, and what other commands say about the StoragePool. Pure.
shoal_module(pool_overview PURE LINKS replicated_rules cluster_rules base json kinds objects EXTERNAL fmt TEST_LINKS controllers_testing)
