# The verdict with which `shoal status`, `create` and `deploy` end.
shoal_module(cluster_health LINKS base json kinds objects api_client cluster_rules EXTERNAL fmt)
