# The settings of the cluster's DNS, in a ConfigMap. Pure.
shoal_module(dns_settings PURE LINKS base kinds objects json walk TEST_LINKS golden)
