# Admission webhooks: which requests they see, what they are asked, and what their answers mean. Pure.
shoal_module(webhook PURE
             LINKS base descriptor kinds custom_kinds json patch walk cel objects request auth authorization
             TEST_LINKS golden rest)
shoal_subfolders()
