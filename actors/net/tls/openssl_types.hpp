#pragma once
// Smart pointers for OpenSSL objects, for the .cpp files that call OpenSSL. OpenSSL's types are
// only declared here, so that its headers are not included everywhere.

#include <memory>
#include <string>
#include <string_view>

#include "actors/net/tls/certificate.hpp"
#include "actors/net/tls/key.hpp"

struct bio_st;
struct evp_md_ctx_st;
struct evp_pkey_ctx_st;
struct evp_pkey_st;
struct X509_extension_st;
struct X509_name_st;
struct X509_req_st;
struct x509_st;

namespace shoal::tls {

struct Release {
  void operator()(bio_st* bio) const;  // the whole chain
  void operator()(evp_pkey_st* key) const;
  void operator()(evp_pkey_ctx_st* context) const;
  void operator()(evp_md_ctx_st* context) const;
  void operator()(x509_st* certificate) const;
  void operator()(X509_req_st* request) const;
  void operator()(X509_extension_st* extension) const;
};
using BioPtr = std::unique_ptr<bio_st, Release>;
using KeyPtr = std::unique_ptr<evp_pkey_st, Release>;
using KeyContextPtr = std::unique_ptr<evp_pkey_ctx_st, Release>;
using DigestPtr = std::unique_ptr<evp_md_ctx_st, Release>;
using CertificatePtr = std::unique_ptr<x509_st, Release>;
using SigningRequestPtr = std::unique_ptr<X509_req_st, Release>;
using ExtensionPtr = std::unique_ptr<X509_extension_st, Release>;

// A deleter for types that only one file uses: Deleter<SSL_free>.
template <auto Free>
struct Deleter {
  template <class T>
  void operator()(T* object) const {
    Free(object);
  }
};

// This program creates only P-256 keys. RSA keys of other programs can be read.
struct PublicKey::Impl {
  KeyPtr key;
};
struct Certificate::Impl {
  CertificatePtr certificate;
};

// One block of a PEM text, with its decoded content.
struct PemBlock {
  std::string label, der;
};
std::vector<PemBlock> pem_blocks(std::string_view text);  // up to the first invalid one
// Like memory_bio(), for a PEM_read function. It is empty if a block has a costly curve.
BioPtr pem_bio(std::string_view text);
// Pass this to each PEM_read function. Otherwise, OpenSSL asks on the terminal if a block claims to
// be encrypted.
int no_passphrase(char*, int, int, void*);

BioPtr memory_bio(std::string_view text);  // reads from the text, which must outlive the BIO
std::string bio_text(bio_st* bio);

Status openssl_error(Code code, std::string_view doing);  // also clears OpenSSL's error queue
std::string name_entry(X509_name_st* name, int nid);      // the first entry, or an empty string
std::vector<std::string> name_entries(X509_name_st* name, int nid);

}  // namespace shoal::tls
