# The API server: request (what is asked), rest (what happens), http and tls (how it arrives).
shoal_subfolders()
