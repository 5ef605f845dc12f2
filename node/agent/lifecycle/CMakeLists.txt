# Pure functions for the life cycle of a pod: its next actions, its status, and the specs of its
# containers.
shoal_module(agent_lifecycle PURE LINKS base values kinds runtime json walk EXTERNAL fmt TEST_LINKS golden yaml)
