# The address and the names of the cluster's API, as the ConfigMap shoal-api sets them. Pure.
shoal_module(api_settings PURE LINKS base kinds objects)
