# Coroutines on an I/O loop, for sequences of calls that may take long.
shoal_module(tasks LINKS services actor base EXTERNAL asio)
