# Applies API priority and fairness to the requests of a node.
shoal_module(flow_gate LINKS fairness actor http_server metrics rest MESSAGES fairness.capnp)
