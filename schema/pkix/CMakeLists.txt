# What certificates and requests for them contain, in the formats PEM and DER.
shoal_module(pkix PURE LINKS base walk EXTERNAL libcrypto)
