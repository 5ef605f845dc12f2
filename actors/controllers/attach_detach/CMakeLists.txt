# Asks CSI drivers to attach volumes to the nodes of their pods, and to detach them. Pure.
shoal_module(attach_detach PURE LINKS controllers persistent_volume TEST_LINKS controllers_testing)
