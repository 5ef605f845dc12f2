# Serves the resource `faults`: checks requests, and passes them on to the nodes.
shoal_module(fault_api LINKS faults cluster_rules apiserver EXTERNAL fmt)
