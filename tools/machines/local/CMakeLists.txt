# Local clusters: the nodes `shoal up` starts on this machine, their networks, cgroups and address.
shoal_module(local_cluster LINKS base guard_page node_child api_client json remote tls values yaml EXTERNAL fmt)
# `shoal up --runtime cri` finds this script next to itself.
configure_file(../../images ${PROJECT_BINARY_DIR}/bin/shoal-images COPYONLY)
