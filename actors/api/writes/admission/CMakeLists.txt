# Admission: the plugins that may change or refuse a write, in the order of Kubernetes. Pure.
shoal_module(admission PURE
             LINKS pod_security base descriptor kinds walk objects request auth authorization webhook cel apply patch
               custom_kinds json log_format store backup_rules routing api_settings dns_settings obstacles
             EXTERNAL fmt
             TEST_LINKS golden rest)
shoal_subfolders()
