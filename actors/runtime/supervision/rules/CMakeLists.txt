# Decides which children a supervisor starts and stops, and when. Pure; it extends OTP's rules.
shoal_module(supervision_rules PURE LINKS base EXTERNAL fmt TEST_LINKS golden)
