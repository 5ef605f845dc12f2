# Requests that reach into pods and nodes: logs, exec, attach, portforward and proxy.
shoal_module(node_streams LINKS node_identity node_hosting api_streams kubelet_api http_client cluster)
