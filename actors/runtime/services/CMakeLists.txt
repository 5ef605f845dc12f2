# Threads, I/O loops and the blocking pool, and the actors that supervise them.
shoal_module(services LINKS actor base metrics logging EXTERNAL asio TEST_LINKS supervision)
