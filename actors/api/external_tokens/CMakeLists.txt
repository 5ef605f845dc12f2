# Checks tokens of other issuers, with the keys of OpenID Connect providers or with a webhook.
shoal_module(external_tokens LINKS base auth oidc tls webhook http_server http_client replica walk json yaml
             TEST_LINKS net_testing)
