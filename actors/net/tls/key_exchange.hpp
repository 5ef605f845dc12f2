#pragma once
// The groups that a peer may choose for the key exchange. OpenSSL 3.0 also offers ffdhe8192, with
// which one handshake takes 0.3 s (docs/decisions/0052-costly-curves.md).

namespace shoal::tls {

// Takes OPENSSL_VERSION_NUMBER, and returns an argument for SSL_CTX_set1_groups_list().
constexpr const char* key_exchange_groups(long openssl_version) {
  return openssl_version >= 0x30500000 ? "?*X25519MLKEM768/?*X25519:P-256/P-384:P-521"
                                       : "X25519:P-256:P-384:P-521";
}

}  // namespace shoal::tls
