# Pods that a node runs from files, and their mirror pods in the API.
shoal_module(static_pods LINKS agent_pod registry authorization objects agent_lifecycle yaml shim_host EXTERNAL fmt xxhash)
