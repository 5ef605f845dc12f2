# Finds aggregated API servers, computes their condition and merges their discovery. Pure.
shoal_module(aggregator_rules PURE LINKS base json kinds custom_kinds objects webhook)
