# The Pod Security Standards: what a pod may do at the levels baseline and restricted. Pure.
shoal_module(pod_security PURE LINKS base descriptor kinds TEST_LINKS yaml walk)
