# Runs unprivileged network servers for a node. They outlive a restart of shoald.
shoal_module(node_child LINKS spawn base network_rules guard_page shim_host services logging)
