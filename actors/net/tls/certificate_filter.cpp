// During a handshake, libssl decodes all certificates of the peer before any callback can refuse
// them. This definition takes the place of libcrypto's, so that a client without credentials cannot
// stall a node (docs/decisions/0052-costly-curves.md).

#include <dlfcn.h>
#include <openssl/x509.h>

#include "schema/codec/pkix/costly_curve.hpp"

extern "C" X509* d2i_X509(X509** target, const unsigned char** der, long size) {
  if (size > 0 &&
      shoal::pkix::has_costly_curve({reinterpret_cast<const char*>(*der), size_t(size)}))
    return nullptr;
  return reinterpret_cast<decltype(&d2i_X509)>(dlsym(RTLD_NEXT, "d2i_X509"))(target, der, size);
}
