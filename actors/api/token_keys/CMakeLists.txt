# The keys of service account tokens, and a cache of verified signatures.
shoal_module(token_keys LINKS base auth tls TEST_LINKS kinds)
