# The shell of the API server: from an HTTP request to a step's answer. Reads are answered where they
# arrive, writes and watches by actors.
shoal_module(apiserver
             LINKS base actor kinds request auth authorization audit audit_log discovery openapi registry rest yaml
               table objects webhook webhook_client replica metrics http_server api_streams flow_gate supervision
             MESSAGES apiserver.capnp)
