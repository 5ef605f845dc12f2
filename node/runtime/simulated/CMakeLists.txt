# A runtime that only pretends to run containers.
shoal_module(simulated_runtime LINKS runtime_mailbox)
