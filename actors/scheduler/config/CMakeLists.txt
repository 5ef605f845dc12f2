# Reads a KubeSchedulerConfiguration.
shoal_module(scheduler_config PURE LINKS base scheduler settings)
