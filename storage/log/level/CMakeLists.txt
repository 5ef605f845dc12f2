# Which feature levels a program knows; apart because the data directory's VERSION names one too.
shoal_module(feature_level PURE LINKS base EXTERNAL fmt)
