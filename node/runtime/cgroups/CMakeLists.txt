# Creates and removes the cgroups of pods with either cgroup driver. cluster-tests/machine tests it with systemd.
shoal_module(runtime_cgroups LINKS runtime shim_host EXTERNAL systemd)
