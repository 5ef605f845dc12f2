# The data directory's VERSION file; apart because it touches the disk and the log's values do not.
shoal_module(data_directory LINKS base feature_level EXTERNAL fmt)
