# Structured lines on standard error. The one place that knows spdlog.
shoal_module(logging EXTERNAL spdlog)
