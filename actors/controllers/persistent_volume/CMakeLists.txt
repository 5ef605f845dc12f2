# Binds claims to volumes, creates the claims of ephemeral volumes, and provisions local-path
# volumes. Pure.
shoal_module(persistent_volume PURE LINKS controllers kinds objects obstacles TEST_LINKS controllers_testing)
