# The VERSION file of the data directory. Unlike the module `log`, it accesses files.
shoal_module(data_directory LINKS base feature_level EXTERNAL fmt)
