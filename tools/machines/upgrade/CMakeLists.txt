# `shoal upgrade apply` and `shoal node`: taking nodes out of service, one at a time.
shoal_module(rolling_upgrade LINKS base json remote cluster_admin cluster_rules link pool_overview walk EXTERNAL fmt)
