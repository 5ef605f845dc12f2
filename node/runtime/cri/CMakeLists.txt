# The driver for containerd. cluster-tests/containers tests it against the real program.
shoal_module(cri_runtime LINKS runtime cri_messages runtime_cgroups runtime_logs shim_host http_client json grpc)
shoal_subfolders()
