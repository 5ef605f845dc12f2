# The checkers that the simulator and `shoal chaos` share. They judge recorded histories.
shoal_module(chaos_checkers PURE LINKS base json store)
