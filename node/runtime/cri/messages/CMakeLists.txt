# The pure part of the CRI driver: its messages, the CNI configuration, unused images.
shoal_protobuf(generated)
shoal_module(cri_messages PURE SOURCES ${generated} LINKS runtime shim_protocol protobuf json oci)
