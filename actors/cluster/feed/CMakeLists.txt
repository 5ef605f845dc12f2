# The messages of a worker's feed, and how the worker assembles them into batches for its store.
shoal_module(feed_protocol PURE LINKS base mail store MESSAGES feed.capnp)
