# The words every other folder uses: results, identity, time, bytes, and the seams of the simulator.
shoal_module(base PURE EXTERNAL fmt libcrypto)
shoal_subfolders()
