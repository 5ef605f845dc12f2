# Serves the streams of pods and nodes: logs, exec, attach, portforward and proxy.
shoal_module(node_streams LINKS apiserver node_identity node_hosting api_streams kubelet_api http_client cluster
             TEST_LINKS net_testing)
