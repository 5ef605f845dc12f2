# The Common Expression Language (CEL): parser and evaluator, with the functions of Kubernetes.
shoal_module(cel PURE LINKS json values vocab walk EXTERNAL re2 cctz)
