#Volumes as files of a pod's folder, changed all at once as readers expect.
shoal_module(agent_volumes LINKS shim_host runtime_logs base agent_lifecycle)
shoal_subfolders()
