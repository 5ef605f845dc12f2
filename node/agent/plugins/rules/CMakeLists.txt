# The pure part of node/agent/plugins: what pods need, which call comes next, and the messages.
shoal_protobuf(generated)
shoal_module(plugin_rules PURE SOURCES ${generated} LINKS attach_detach bound_volume runtime protobuf walk)
