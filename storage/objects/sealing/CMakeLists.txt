# Sealing the bodies of secrets. OpenSSL stops in sealing.cpp.
shoal_module(sealing LINKS objects base EXTERNAL openssl TEST_LINKS kinds store)
