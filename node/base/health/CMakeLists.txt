# Collects the evidence that the parts of a node work.
shoal_module(health_board LINKS base cluster_rules EXTERNAL fmt)
