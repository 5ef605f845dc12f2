# The files that the stock Cap'n Proto compiler reads: one library a file. Each of the others is listed in the MESSAGES
# of the module that its $Mail.folder names.
shoal_capnp(log_format log.capnp)
