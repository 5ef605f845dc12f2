# The decisions of `shoal create`, `init` and `join`.
shoal_module(install_rules PURE LINKS base walk cluster_rules network_rules EXTERNAL fmt TEST_LINKS golden)
