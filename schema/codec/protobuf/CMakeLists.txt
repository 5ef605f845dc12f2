# Kubernetes' protobuf format: encodes values with the field numbers of their Struct, and wraps them in envelopes.
shoal_module(protobuf PURE LINKS walk descriptor values json base)
