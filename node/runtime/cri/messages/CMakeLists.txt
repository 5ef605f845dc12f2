# The pure part of the CRI driver: protobuf messages, the CNI configuration, unused images.
shoal_module(cri_messages PURE LINKS runtime shim_protocol protobuf json)
