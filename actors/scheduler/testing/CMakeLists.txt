# For the scheduler's tests: a short notation for nodes and pods, and a replica with a real store.
shoal_module(scheduler_testing LINKS scheduler yaml objects store log_format actor scheduler_runner)
