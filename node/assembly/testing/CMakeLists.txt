# A whole node in this process, for tests.
shoal_module(assembly_testing LINKS assembly http_client options EXTERNAL fmt)
