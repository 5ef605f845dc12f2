# Creates, reads and removes the log files of containers, for the process and CRI drivers.
shoal_module(runtime_logs LINKS runtime shim_host)
