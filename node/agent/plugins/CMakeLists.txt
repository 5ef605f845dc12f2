# Drivers that register like plugins of the kubelet: CSI for volumes, DRA and device plugins for devices.
# cluster-tests/process/containers/drivers_test.py and device_plugins_test.py test them.
shoal_module(node_plugins LINKS plugin_rules agent_parts node_sync agent_volumes shim_host auth logging grpc spawn tasks)
shoal_subfolders()
