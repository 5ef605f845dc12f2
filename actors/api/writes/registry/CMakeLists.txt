# Plans writes: applies the rules of all kinds, the rules of each kind, and admission. Pure.
# Clients' requests and controllers' plans pass through the same functions.
shoal_module(registry PURE
             LINKS admission base descriptor kinds custom_kinds walk json apply objects request auth authorization
               log_format store feature_level cluster_rules
             TEST_LINKS rest)
