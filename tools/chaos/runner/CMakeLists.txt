# Carries out a chaos run as a client of the API, and stops one.
shoal_module(chaos_runner
             LINKS base json yaml walk kinds http_server api_client local_cluster chaos_database chaos_install chaos_plan chaos_run chaos_search chaos_verdict chaos_workload
             EXTERNAL fmt)
