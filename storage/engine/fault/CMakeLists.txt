# Injects disk faults into a running process, for chaos tests.
shoal_module(engine_fault LINKS engine)
