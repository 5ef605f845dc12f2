# The feature levels that this program knows. Both the log and the VERSION file use them.
shoal_module(feature_level PURE LINKS base EXTERNAL fmt)
