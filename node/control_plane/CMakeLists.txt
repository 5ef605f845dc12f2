# What acts on the objects that the API stores: controllers, the scheduler, Events. The node and the
# simulator build it from the same parts.
shoal_module(control_plane LINKS vocab metrics actor objects replica store cluster bootstrap controllers usage
             ACTOR_LINKS controllers_actor controller_table scheduler_actor supervision_actor)
