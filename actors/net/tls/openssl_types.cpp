#include "actors/net/tls/openssl_types.hpp"

#include <openssl/bio.h>
#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include "schema/codec/pkix/costly_curve.hpp"

namespace shoal::tls {
namespace {

// By default, OpenSSL frees its data when the process exits, also that of threads which are still
// using it or are freeing it themselves.
[[maybe_unused]] const int no_cleanup_at_exit =
    OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);

}  // namespace

void Release::operator()(BIO* bio) const {
  BIO_free_all(bio);
}
void Release::operator()(EVP_PKEY* key) const {
  EVP_PKEY_free(key);
}
void Release::operator()(EVP_PKEY_CTX* context) const {
  EVP_PKEY_CTX_free(context);
}
void Release::operator()(EVP_MD_CTX* context) const {
  EVP_MD_CTX_free(context);
}
void Release::operator()(X509* certificate) const {
  X509_free(certificate);
}
void Release::operator()(X509_REQ* request) const {
  X509_REQ_free(request);
}
void Release::operator()(X509_EXTENSION* extension) const {
  X509_EXTENSION_free(extension);
}

std::vector<PemBlock> pem_blocks(std::string_view text) {
  const BioPtr bio = memory_bio(text);
  std::vector<PemBlock> blocks;
  char *label = nullptr, *header = nullptr;
  unsigned char* data = nullptr;
  for (long size = 0; PEM_read_bio(bio.get(), &label, &header, &data, &size);) {
    blocks.push_back({label, std::string(data, data + size)});
    OPENSSL_free(label);
    OPENSSL_free(header);
    OPENSSL_clear_free(data, size);
  }
  ERR_clear_error();  // OpenSSL reports the end of the text as an error
  return blocks;
}

BioPtr pem_bio(std::string_view text) {
  for (const auto& block : pem_blocks(text))
    if (pkix::has_costly_curve(block.der)) return memory_bio("");
  return memory_bio(text);
}

int no_passphrase(char*, int, int, void*) {
  return -1;  // 0 would be an empty passphrase
}

BioPtr memory_bio(std::string_view text) {
  return BioPtr(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
}

std::string bio_text(BIO* bio) {
  char* data = nullptr;
  long size = BIO_get_mem_data(bio, &data);
  return size > 0 ? std::string(data, static_cast<size_t>(size)) : std::string();
}

}  // namespace shoal::tls
