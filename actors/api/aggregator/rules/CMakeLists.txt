# Decisions about aggregated API servers: where they are, their condition, their discovery. Pure.
shoal_module(aggregator_rules PURE LINKS base json kinds custom_kinds objects webhook)
