# Reads the configuration of OpenID Connect providers, and maps their claims to users.
shoal_module(oidc PURE LINKS base json cel settings auth)
