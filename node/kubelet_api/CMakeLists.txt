# The read-only endpoints of the kubelet API, which clients reach through nodes/NAME/proxy.
shoal_module(kubelet_api PURE LINKS vocab json kinds runtime shim_protocol agent_eviction EXTERNAL fmt
             ACTOR_LINKS actor supervision_actor agent agent_machine node_volumes node_plugins metrics rest usage)
