# Answers the requests of `shoal trace` and `shoal timeline`.
shoal_module(node_inspection LINKS apiserver cluster journal node_api replica rest tap timeline walk
             MESSAGES timeline.capnp)
