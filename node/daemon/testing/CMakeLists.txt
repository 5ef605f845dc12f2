# A whole node in this process, for tests.
shoal_module(daemon_testing LINKS node_daemon http_client options EXTERNAL fmt)
