# The specs and states of pods and containers, and their validation. The interface is in mailbox/,
# and each runtime has a folder.
shoal_module(runtime PURE LINKS base json mail MESSAGES runtime_state.capnp runtime_spec.capnp)
shoal_subfolders()
