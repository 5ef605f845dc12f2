# The Common Expression Language (CEL): parser and evaluator, with the functions of Kubernetes.
shoal_module(cel PURE LINKS json values base walk EXTERNAL re2 cctz TEST_LINKS golden)
