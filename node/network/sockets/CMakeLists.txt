# Listening sockets that stay open while shoald restarts.
shoal_module(kept_sockets LINKS base network_rules guard_page)
