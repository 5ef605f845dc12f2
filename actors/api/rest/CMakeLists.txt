# The REST verbs: parses bodies, plans writes and prints objects, without a socket. Pure.
shoal_module(rest PURE
             LINKS mail base descriptor kinds json walk protobuf yaml patch apply objects request auth authorization
               registry webhook table store log_format planted disk_pressure
             MESSAGES call.capnp)
