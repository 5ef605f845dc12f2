# Writes volumes as files in a pod's folder, and updates them atomically.
shoal_module(agent_volumes LINKS shim_host runtime_logs base agent_lifecycle)
shoal_subfolders()
