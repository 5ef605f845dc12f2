# The actor of a runtime that works on an I/O loop: the CRI runtime and the process runtime.
shoal_module(runtime_driver LINKS runtime_mailbox services tasks)
