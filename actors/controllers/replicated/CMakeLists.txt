# The rules of replicated volumes that controllers, nodes and commands share. Pure.
shoal_module(replicated_rules PURE LINKS kinds objects planted)
