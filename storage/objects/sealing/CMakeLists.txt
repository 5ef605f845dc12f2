# Encrypts the bodies of Secrets. Only sealing.cpp includes OpenSSL.
shoal_module(sealing LINKS objects base EXTERNAL openssl TEST_LINKS kinds store)
