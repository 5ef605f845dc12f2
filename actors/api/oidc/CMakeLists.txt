# Users of OpenID Connect providers: the configuration, and what the claims of a token mean.
shoal_module(oidc PURE LINKS base json cel settings auth)
