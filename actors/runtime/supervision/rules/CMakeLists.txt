# Whom a supervisor stops and starts, and when: OTP's rules and the ones OTP lacks, as a pure machine.
shoal_module(supervision_rules PURE LINKS base EXTERNAL fmt TEST_LINKS golden)
