# The runtime of actors: supervision, threads, I/O loops and coroutines.
shoal_subfolders()
