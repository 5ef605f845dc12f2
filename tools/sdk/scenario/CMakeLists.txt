# The scenarios of `shoal controller test` and `shoal test-operator`: their parser, and expectations.
shoal_module(scenario LINKS base json yaml chaos_plan EXTERNAL fmt)
