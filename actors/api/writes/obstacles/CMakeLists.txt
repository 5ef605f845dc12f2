# Finds what keeps a valid object from working, with rules that the controllers use too. Pure.
shoal_module(obstacles PURE LINKS base json kinds objects routing cluster_rules EXTERNAL fmt)
