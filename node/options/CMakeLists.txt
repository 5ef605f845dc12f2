# Defines and parses all flags of shoald.
shoal_module(options LINKS base json walk kinds disk_pressure feature_level resource_policy EXTERNAL options)
