# shoal-dns, the name server of a node, and its protocol with shoald.
shoal_module(dns_server LINKS base dns dns_control EXTERNAL asio unbound)
shoal_program(shoal-dns SOURCES dns_main.cpp LINKS dns_server)
