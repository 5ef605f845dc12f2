# The part of the API server that does I/O: it receives HTTP requests and sends the answers. Short
# reads are answered on the I/O thread, writes and watches by actors.
shoal_module(apiserver
             LINKS base actor kinds request auth authorization audit audit_log discovery openapi registry rest yaml
               table objects webhook webhook_client replica metrics http_server api_streams flow_gate supervision tls
             MESSAGES apiserver.capnp)
