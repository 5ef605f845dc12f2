# The client of the API that all tools use.
shoal_module(api_client LINKS base json http_client yaml EXTERNAL fmt)
shoal_subfolders()
