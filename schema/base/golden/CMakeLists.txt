# Runs tests that are written as text files.
shoal_module(golden)
