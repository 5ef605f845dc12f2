# Kubernetes' protobuf: values by the field numbers of their Struct, and the envelopes around them.
shoal_module(protobuf PURE LINKS walk descriptor values json base)
