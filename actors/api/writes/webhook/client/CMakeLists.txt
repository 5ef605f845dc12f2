# Calls webhooks over HTTPS, for API requests and for controllers.
shoal_module(webhook_client LINKS webhook http_client actor objects TEST_LINKS http_server)
