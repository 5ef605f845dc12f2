# The pure part of node/agent/drivers: what pods need, which call comes next, and the messages.
shoal_module(plugin_rules PURE LINKS attach_detach bound_volume cri_messages walk)
