# Decides which node may run an external controller, how long a session is authorized, and what the status says.
shoal_module(session_rules PURE LINKS controller_protocol cluster_rules auth authorization objects kinds custom_kinds
             decision)
