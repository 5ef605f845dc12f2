# The read-only endpoints of the kubelet API, which clients reach through nodes/NAME/proxy.
shoal_module(kubelet_api
             LINKS base json kinds runtime shim_protocol agent_eviction actor supervision agent agent_machine
               agent_resources node_volumes node_plugins metrics rest usage
             EXTERNAL fmt
             TEST_LINKS controllers_testing
             MESSAGES kubelet_api.capnp)
