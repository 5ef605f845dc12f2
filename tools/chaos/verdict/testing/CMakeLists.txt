# Generates the records of a correct cluster, for tests of the verdicts.
shoal_module(chaos_verdict_testing PURE LINKS base chaos_run)
