# Confines the writes and tokens of a worker to its own objects. Pure. The tests are in the folder above.
shoal_module(worker_rules PURE
             LINKS base json kinds walk objects registry authorization request cluster_rules controllers persistent_volume
               image_rules replicated_rules message)
