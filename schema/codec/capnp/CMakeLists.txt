# Encodes a value as one Cap'n Proto message for storage, using the slots of its Struct. Only the two .cpp files include
# capnp.
shoal_module(message PURE LINKS walk descriptor values base EXTERNAL capnp TEST_LINKS kinds protobuf)
