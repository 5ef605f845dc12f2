# The record of a chaos run, and its file run.json.
shoal_module(chaos_run PURE LINKS base json chaos_checkers EXTERNAL fmt)
