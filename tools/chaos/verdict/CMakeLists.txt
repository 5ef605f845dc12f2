# Judges a chaos run, and presents the result as JSON, text and JUnit XML.
shoal_module(chaos_verdict PURE LINKS base json values store chaos_checkers chaos_run EXTERNAL fmt TEST_LINKS golden chaos_verdict_testing)
shoal_subfolders()
