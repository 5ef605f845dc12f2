# The API metrics.k8s.io, which `kubectl top` reads.
shoal_module(metrics_api PURE LINKS vocab json kinds objects request rest usage ACTOR_LINKS actor supervision_actor)
