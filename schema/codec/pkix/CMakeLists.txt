# Reads certificates and signing requests in the formats PEM and DER.
shoal_module(pkix PURE LINKS base walk EXTERNAL libcrypto)
