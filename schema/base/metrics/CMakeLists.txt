# Numbers a node keeps about itself, and their text for Prometheus.
shoal_module(metrics LINKS base)
