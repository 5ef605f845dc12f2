# `shoal push`: reads image archives, and sends their images to a cluster.
shoal_external(image_archives LIBS -l:libarchive.so)  # the target `archive` is that of snapshots
shoal_module(push LINKS base json oci kinds advice EXTERNAL image_archives zlib fmt)
