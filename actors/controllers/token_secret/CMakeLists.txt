# Tokens of service accounts that are stored in Secrets.
shoal_module(token_secret_controller PURE
             LINKS controllers objects kinds auth service_account_controller
             TEST_LINKS controllers_testing)
