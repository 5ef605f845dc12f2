# Keeps the API address on one node that serves, and moves it when that node fails or stops.
shoal_module(api_address
             LINKS api_address_rules api_settings node_sync network_kernel network_probe cluster cluster_rules
                   http_client services logging spawn
             EXTERNAL asio mnl)
shoal_subfolders()
