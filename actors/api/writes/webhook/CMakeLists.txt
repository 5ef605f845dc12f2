# Admission and conversion webhooks: selects them, builds their reviews and reads the responses.
# Pure.
shoal_module(webhook PURE
             LINKS base descriptor kinds custom_kinds json patch walk cel objects request auth authorization
             TEST_LINKS golden rest)
shoal_subfolders()
