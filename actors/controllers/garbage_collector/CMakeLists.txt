# Deletes objects whose owners are gone, and carries out foreground deletion and orphaning.
shoal_module(garbage_collector PURE LINKS controllers objects kinds TEST_LINKS controllers_testing)
