# Drivers that register like plugins of the kubelet: CSI for volumes, DRA for devices.
# cluster-tests/containers/drivers_test.py tests them.
shoal_module(node_plugins LINKS plugin_rules node_sync agent_volumes cri_runtime auth logging)
shoal_subfolders()
