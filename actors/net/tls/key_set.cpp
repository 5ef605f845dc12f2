// Reads the JSON Web Keys of other issuers.

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <simdjson.h>

#include "actors/net/tls/jwt.hpp"
#include "actors/net/tls/openssl_types.hpp"
#include "schema/base/base64.hpp"

namespace shoal::tls {
namespace {

using KeyPartsPtr = std::unique_ptr<OSSL_PARAM_BLD, Deleter<OSSL_PARAM_BLD_free>>;
using KeyParamsPtr = std::unique_ptr<OSSL_PARAM, Deleter<OSSL_PARAM_free>>;
using BigNumberPtr = std::unique_ptr<BIGNUM, Deleter<BN_free>>;

// Returns the text of a member, or an empty one.
std::string_view member_of(simdjson::dom::object key, std::string_view name) {
  std::string_view text;
  return key[name].get_string().get(text) == simdjson::SUCCESS ? text : std::string_view();
}

std::string bytes_of(simdjson::dom::object key, std::string_view name) {
  auto bytes = decode_base64url(member_of(key, name));
  return bytes.ok() ? std::move(*bytes) : std::string();
}

KeyPtr build_key(const char* type, OSSL_PARAM_BLD* parts) {
  const KeyParamsPtr params(OSSL_PARAM_BLD_to_param(parts));
  const KeyContextPtr context(EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr));
  EVP_PKEY* key = nullptr;
  const bool good = params && context && EVP_PKEY_fromdata_init(context.get()) == 1 &&
                    EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, params.get()) == 1;
  return KeyPtr(good ? key : nullptr);
}

BigNumberPtr big_number(const std::string& bytes) {
  return BigNumberPtr(BN_bin2bn(reinterpret_cast<const unsigned char*>(bytes.data()),
                                static_cast<int>(bytes.size()), nullptr));
}

KeyPtr read_rsa_key(simdjson::dom::object key) {
  const BigNumberPtr modulus = big_number(bytes_of(key, "n"));
  const BigNumberPtr exponent = big_number(bytes_of(key, "e"));
  const KeyPartsPtr parts(OSSL_PARAM_BLD_new());
  OSSL_PARAM_BLD_push_BN(parts.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get());
  OSSL_PARAM_BLD_push_BN(parts.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get());
  return build_key("RSA", parts.get());
}

KeyPtr read_ec_key(simdjson::dom::object key) {
  const std::string curve(member_of(key, "crv"));
  const std::string point = "\x04" + bytes_of(key, "x") + bytes_of(key, "y");
  const KeyPartsPtr parts(OSSL_PARAM_BLD_new());
  OSSL_PARAM_BLD_push_utf8_string(parts.get(), OSSL_PKEY_PARAM_GROUP_NAME, curve.data(),
                                  curve.size());
  OSSL_PARAM_BLD_push_octet_string(parts.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                   point.size());
  return build_key("EC", parts.get());
}

}  // namespace

Result<std::vector<VerificationKey>> read_key_set(std::string_view json) {
  simdjson::dom::parser parser;
  simdjson::dom::array all;
  const simdjson::padded_string text(json);
  if (parser.parse(text)["keys"].get_array().get(all) != simdjson::SUCCESS)
    return Status(Code::invalid, "not a JSON Web Key Set");
  std::vector<VerificationKey> keys;
  for (const simdjson::dom::element element : all) {
    simdjson::dom::object key;
    if (element.get_object().get(key) != simdjson::SUCCESS) continue;
    const std::string_view type = member_of(key, "kty"), use = member_of(key, "use");
    if (!use.empty() && use != "sig") continue;
    KeyPtr read = type == "RSA" ? read_rsa_key(key) : type == "EC" ? read_ec_key(key) : nullptr;
    if (!read) continue;
    PublicKey made(std::make_shared<const PublicKey::Impl>(PublicKey::Impl{std::move(read)}));
    if (!jwt_algorithm(made).ok()) continue;
    keys.emplace_back(std::move(made)).id = member_of(key, "kid");
  }
  const Status none = openssl_error(Code::invalid, "no RSA or ECDSA key for signatures");
  if (keys.empty()) return none;
  return keys;
}

}  // namespace shoal::tls
