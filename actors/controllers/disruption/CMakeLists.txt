# Maintains the status of PodDisruptionBudgets. Pure.
shoal_module(disruption_controller PURE LINKS controllers kinds objects walk TEST_LINKS controllers_testing)
