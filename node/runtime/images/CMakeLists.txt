# Stores the images of `shoal push`, copies them between nodes, and hands them to the container runtime.
shoal_module(node_images
             LINKS image_rules oci node_sync apiserver http_client cluster cluster_rules runtime shim_host options logging tls
             EXTERNAL fmt
             MESSAGES worker_images.capnp)
shoal_subfolders()
