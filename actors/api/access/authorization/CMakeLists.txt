# Whether a user may do something: roles, and the checks against escalation of permissions. Pure.
shoal_module(authorization PURE LINKS base kinds walk objects request auth TEST_LINKS golden rest json yaml)
