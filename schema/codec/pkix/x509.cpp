#include "schema/codec/pkix/x509.hpp"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <array>
#include <memory>

#include "schema/codec/pkix/costly_curve.hpp"

namespace shoal::pkix {
namespace {

template <auto Free>
struct FreedBy {
  void operator()(auto* object) const { Free(object); }
};

// Returns null unless `der` is exactly one structure.
template <class T, auto Decode, auto Free>
std::unique_ptr<T, FreedBy<Free>> decode_der(std::string_view der) {
  if (has_costly_curve(der)) return nullptr;
  const auto* next = reinterpret_cast<const unsigned char*>(der.data());
  const auto* end = next + der.size();
  std::unique_ptr<T, FreedBy<Free>> decoded(Decode(nullptr, &next, static_cast<long>(der.size())));
  if (next != end) decoded.reset();
  return decoded;
}

// An error that stayed in the queue of this thread would be blamed on its next TLS connection.
struct ClearErrors {
  ~ClearErrors() { ERR_clear_error(); }
};

Status malformed_request() {
  return {Code::invalid, "malformed certificate request"};
}

std::string bytes_of(const ASN1_STRING* text) {
  return {reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
          static_cast<size_t>(ASN1_STRING_length(text))};
}

Status read_subject(const X509_NAME* name, RequestedCertificate& out) {
  for (int i = 0; i < X509_NAME_entry_count(name); ++i) {
    const X509_NAME_ENTRY* entry = X509_NAME_get_entry(name, i);
    const int attribute = OBJ_obj2nid(X509_NAME_ENTRY_get_object(entry));
    if (attribute != NID_commonName && attribute != NID_organizationName) continue;
    unsigned char* utf8 = nullptr;
    const int size = ASN1_STRING_to_UTF8(&utf8, X509_NAME_ENTRY_get_data(entry));
    if (size < 0) return {Code::invalid, "the subject has a text of an unsupported type"};
    (attribute == NID_commonName ? out.common_name : out.organizations.emplace_back())
        .assign(reinterpret_cast<char*>(utf8), static_cast<size_t>(size));
    OPENSSL_free(utf8);
  }
  return {};
}

Status read_address(const std::string& bytes, RequestedCertificate& out) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  if (bytes.size() != 4 && bytes.size() != 16)
    return {Code::invalid, "cannot parse IP address of length " + std::to_string(bytes.size())};
  inet_ntop(bytes.size() == 4 ? AF_INET : AF_INET6, bytes.data(), text.data(), text.size());
  out.ips.emplace_back(text.data());
  return {};
}

Status read_alternative_names(X509_EXTENSION* extension, RequestedCertificate& out) {
  const std::unique_ptr<GENERAL_NAMES, FreedBy<GENERAL_NAMES_free>> names(
      static_cast<GENERAL_NAMES*>(X509V3_EXT_d2i(extension)));
  if (!names) return malformed_request();
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME& name = *sk_GENERAL_NAME_value(names.get(), i);
    if (name.type == GEN_EMAIL) out.emails.push_back(bytes_of(name.d.ia5));
    if (name.type == GEN_DNS) out.dns.push_back(bytes_of(name.d.ia5));
    if (name.type == GEN_URI) out.uris.push_back(bytes_of(name.d.ia5));
    if (name.type == GEN_IPADD) SHOAL_TRY(read_address(bytes_of(name.d.ip), out));
  }
  return {};
}

void free_extensions(X509_EXTENSIONS* extensions) {
  sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
}

}  // namespace

Result<RequestedCertificate> decode_signing_request(std::string_view der) {
  const ClearErrors clear;
  const auto request = decode_der<X509_REQ, d2i_X509_REQ, X509_REQ_free>(der);
  if (!request) return malformed_request();
  RequestedCertificate wanted;
  SHOAL_TRY(read_subject(X509_REQ_get_subject_name(request.get()), wanted));
  const std::unique_ptr<X509_EXTENSIONS, FreedBy<free_extensions>> extensions(
      X509_REQ_get_extensions(request.get()));
  if (!extensions) return malformed_request();
  for (int i = 0; i < sk_X509_EXTENSION_num(extensions.get()); ++i) {
    X509_EXTENSION* extension = sk_X509_EXTENSION_value(extensions.get(), i);
    if (OBJ_obj2nid(X509_EXTENSION_get_object(extension)) == NID_subject_alt_name)
      SHOAL_TRY(read_alternative_names(extension, wanted));
  }
  return wanted;
}

std::optional<bool> is_authority_certificate(std::string_view der) {
  const ClearErrors clear;
  const auto certificate = decode_der<X509, d2i_X509, X509_free>(der);
  if (!certificate) return std::nullopt;
  int found = 0;
  const std::unique_ptr<BASIC_CONSTRAINTS, FreedBy<BASIC_CONSTRAINTS_free>> constraints(
      static_cast<BASIC_CONSTRAINTS*>(
          X509_get_ext_d2i(certificate.get(), NID_basic_constraints, &found, nullptr)));
  if (constraints) return constraints->ca != 0;
  return found == -1 ? std::optional(false) : std::nullopt;  // -1: there is no such extension
}

}  // namespace shoal::pkix
