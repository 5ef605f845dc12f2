# API priority and fairness: which priority level a request has, and when it may start. Pure.
shoal_module(fairness PURE LINKS base kinds objects request auth TEST_LINKS rest)
shoal_subfolders()
