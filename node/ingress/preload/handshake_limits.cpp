// HAProxy 2.6 has no settings for the key exchange with a backend, or for the size of its chain.
// OpenSSL allows 100 KiB, which can be 600 certificates, and a thread of HAProxy decodes them
// without a pause (docs/decisions/0052-costly-curves.md).

#include <dlfcn.h>
#include <openssl/ssl.h>

#include "actors/net/tls/key_exchange.hpp"

extern "C" SSL_CTX* SSL_CTX_new(const SSL_METHOD* method) {
  constexpr long chain_bytes_max = 16 << 10;
  // Without references to libssl, programs that lack it can load this library, too.
  const auto create = reinterpret_cast<decltype(&SSL_CTX_new)>(dlsym(RTLD_NEXT, "SSL_CTX_new"));
  const auto control = reinterpret_cast<decltype(&SSL_CTX_ctrl)>(dlsym(RTLD_NEXT, "SSL_CTX_ctrl"));
  SSL_CTX* context = create(method);
  if (!context) return nullptr;
  control(context, SSL_CTRL_SET_MAX_CERT_LIST, chain_bytes_max, nullptr);
  control(context, SSL_CTRL_SET_GROUPS_LIST, 0,
          const_cast<char*>(shoal::tls::key_exchange_groups(OPENSSL_VERSION_NUMBER)));
  return context;
}
