# The stored form of a value: one Cap'n Proto message, by the slots of its Struct. capnp stops in the
# two .cpp files.
shoal_module(message PURE LINKS walk descriptor values base EXTERNAL capnp TEST_LINKS kinds protobuf)
