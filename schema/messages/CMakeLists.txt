# The schemas of messages. This list builds those that the stock Cap'n Proto compiler reads, one library for each file.
# Every other file is listed in the MESSAGES of the module that its $Mail.folder names.
shoal_capnp(log_format log.capnp)
