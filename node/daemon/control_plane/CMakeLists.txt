# The parts that act on the objects of the API: controllers, the scheduler, Events. shoald and the
# simulator share them.
shoal_module(control_plane
             LINKS node_writes aggregator base metrics actor objects replica store cluster bootstrap controllers usage controller_runner
               controller_table scheduler_runner supervision
             TEST_LINKS yaml walk
             MESSAGES control_plane.capnp)
