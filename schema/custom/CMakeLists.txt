# Custom resources: structural schemas, pruning, defaults and validation of objects as JSON trees.
shoal_module(custom PURE LINKS cel json values base walk EXTERNAL re2 TEST_LINKS golden)
