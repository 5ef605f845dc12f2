# Structured log lines. Not PURE, so decisions cannot log.
shoal_module(logging LINKS base Threads::Threads)
