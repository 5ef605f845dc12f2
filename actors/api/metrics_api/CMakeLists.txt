# The API metrics.k8s.io, which `kubectl top` reads.
shoal_module(metrics_api LINKS cluster_rules base json kinds objects request rest usage actor supervision
             MESSAGES metrics_api.capnp)
