# Decisions about aggregated API servers: where they are, their condition, their discovery. Pure.
shoal_module(aggregator_rules PURE LINKS vocab json kinds custom_kinds objects webhook)
