# Specs, states and their checks. The interface is in mailbox/, and each runtime has a folder.
shoal_module(runtime PURE LINKS base mail MESSAGES runtime_state.capnp runtime_spec.capnp)
shoal_subfolders()
