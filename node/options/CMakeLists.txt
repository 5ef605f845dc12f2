# Every flag of shoald, known in this one folder.
shoal_module(options LINKS base walk kinds disk_pressure feature_level resource_policy EXTERNAL options)
