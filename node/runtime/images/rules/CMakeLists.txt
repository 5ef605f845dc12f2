# The decisions about images: which one a pod gets, which nodes store it, and how a registry is reached.
shoal_module(image_rules PURE LINKS base oci kinds objects cluster_rules runtime EXTERNAL fmt
             TEST_LINKS controllers_testing)
