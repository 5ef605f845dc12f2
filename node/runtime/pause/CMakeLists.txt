# The only process of a pod's sandbox. shoald makes containerd's sandbox image from it.
shoal_program(shoal-pause SMALL SOURCES pause_main.cpp)
