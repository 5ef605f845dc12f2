// shoald uses jemalloc with huge pages, see docs/decisions/0013. The library reads this variable
// before main(). The environment variable MALLOC_CONF takes precedence.

extern "C" {
// NOLINTNEXTLINE: the library requires this name
const char* malloc_conf = "thp:always,narenas:4,retain:false";
}
