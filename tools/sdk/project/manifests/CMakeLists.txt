# The objects that the program of a controller needs in a cluster, and whether `shoal controller run` may write them.
shoal_module(controller_manifests PURE LINKS base json yaml walk kinds custom controller_protocol controller_sdk EXTERNAL fmt
             TEST_LINKS golden)
