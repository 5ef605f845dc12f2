# The logic of the commands that work on a running cluster. Their flags and help are in tools/cli.
shoal_subfolders()
