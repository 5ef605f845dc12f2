# Keeps volumes and volume claims that are being deleted until nothing uses them. Pure.
shoal_module(volume_protection PURE LINKS controllers kinds objects persistent_volume TEST_LINKS controllers_testing)
