# The parts that the services of a node share: its replicated state, its writer, Syncs, and the start of programs.
shoal_subfolders()
