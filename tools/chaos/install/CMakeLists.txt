# Makes a fresh local cluster with the user's application, for `shoal chaos test` and `shrink`.
shoal_module(chaos_install LINKS base json yaml spawn http_server api_client local_cluster remote chaos_workload EXTERNAL fmt)
