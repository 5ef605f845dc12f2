# The actors of a pod, of its containers and of their probes.
shoal_module(agent_pod
             LINKS agent_parts agent_resources agent_volumes agent_certificates node_plugins node_volumes auth
               cluster_rules dns_settings probe tasks
             EXTERNAL fmt)
