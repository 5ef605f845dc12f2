# The pod life cycle as functions of values: what to do next, what to report, what a container is given.
shoal_module(agent_lifecycle PURE LINKS base values kinds runtime json walk EXTERNAL fmt TEST_LINKS golden yaml)
