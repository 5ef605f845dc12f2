# The metrics of a node, and Prometheus' text format.
shoal_module(metrics LINKS base)
