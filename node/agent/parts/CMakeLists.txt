# The shared parts of an agent's actors: the setup, their messages, and the tables that outlive them.
shoal_module(agent_parts
             LINKS node_writes replica base runtime_mailbox agent_lifecycle objects registry http_client metrics actor supervision
             MESSAGES agent.capnp pod.capnp)
