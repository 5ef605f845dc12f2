# The baseline of bench/node and bench/kubernetes.
shoal_program(shoal-cri-baseline ON_DEMAND SOURCES baseline_main.cpp LINKS cri_runtime)
