# The messages of a container runtime's actor. Its clients need only this module.
shoal_module(runtime_mailbox LINKS runtime actor MESSAGES runtime.capnp)
