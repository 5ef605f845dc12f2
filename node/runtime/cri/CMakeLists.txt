# The driver for containerd. cluster-tests/process/containers tests it against the real program.
shoal_module(cri_runtime LINKS spawn runtime_driver cri_messages runtime_cgroups runtime_logs shim_host json oci grpc tasks
             logging TEST_LINKS services)
shoal_subfolders()
