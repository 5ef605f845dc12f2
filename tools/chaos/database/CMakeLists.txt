# The clients of the user's database, which run the commands of a game day.
shoal_module(chaos_database LINKS base spawn remote chaos_plan chaos_run chaos_verdict EXTERNAL fmt)
