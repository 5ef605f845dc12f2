#include "schema/base/json/parse.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal {
namespace {

constexpr size_t data_max_bytes = 1024 * 1024;
constexpr const char* account_annotation = "kubernetes.io/service-account.name";
constexpr const char* redacted = "\"<secret contents redacted>\"";

// ConfigMaps and Secrets each have two maps. They must not have common keys, and their total size
// is limited.
template <class A, class B>
void validate_data(const api::StringMap<A>& first, const std::string& first_name,
                   const api::StringMap<B>& second, const std::string& second_name,
                   const std::string& whole, FieldErrors& errors) {
  size_t bytes = 0;
  for (const auto& [key, value] : first) {
    add_invalid(errors, key_path(first_name, key), key, schema::check_config_key(key));
    if (second.contains(key))
      errors.push_back(schema::invalid(key_path(first_name, key), schema::quoted(key),
                                       "duplicate of key present in " + second_name));
    bytes += value.size();
  }
  for (const auto& [key, value] : second) {
    add_invalid(errors, key_path(second_name, key), key, schema::check_config_key(key));
    bytes += value.size();
  }
  if (bytes > data_max_bytes) errors.push_back(schema::too_long(whole, data_max_bytes));
}

void require_key(const core::Secret& secret, const char* key, FieldErrors& errors) {
  if (!secret.data.contains(key)) errors.push_back(schema::required(key_path("data", key)));
}

void require_json(const core::Secret& secret, const char* key, FieldErrors& errors) {
  const std::string* text = secret.data.get(key);
  if (!text) return require_key(secret, key, errors);
  const auto parsed = json::parse(*text);
  if (!parsed.ok())
    errors.push_back(schema::invalid(key_path("data", key), redacted, parsed.status().message()));
  else if (!parsed->is_object() && !parsed->is_null())
    errors.push_back(schema::invalid(key_path("data", key), redacted, "must be a JSON object"));
}

}  // namespace

void default_namespace(core::Namespace& object) {
  // Selectors can select namespaces only by labels, so the name is also set as a label.
  if (!object.metadata.name.empty())
    object.metadata.labels["kubernetes.io/metadata.name"] = object.metadata.name;
}

void default_service_account(core::ServiceAccount& account) {
  // Secrets always belong to the namespace of the account, so only their names are kept.
  for (auto& secret : account.secrets) {
    core::ObjectReference reference;
    reference.name = std::move(secret.name);
    secret = std::move(reference);
  }
}

void default_secret(core::Secret& secret) {
  // With stringData, clients can write data without base64. It is never stored.
  for (auto& [key, text] : secret.stringData) secret.data[key] = text;
  secret.stringData.clear();
}

void validate_config_map(const core::ConfigMap& map, const std::string&, FieldErrors& errors) {
  validate_data(map.data, "data", map.binaryData, "binaryData", "[]", errors);
}

void validate_secret(const core::Secret& secret, const std::string&, FieldErrors& errors) {
  static const api::StringMap<std::string> none;
  validate_data(secret.data, "data", none, "", "data", errors);
  if (secret.type == "kubernetes.io/service-account-token") {
    const std::string* account = secret.metadata.annotations.get(account_annotation);
    if (!account || account->empty())
      errors.push_back(schema::required(key_path("metadata.annotations", account_annotation)));
  } else if (secret.type == "kubernetes.io/dockercfg") {
    require_json(secret, ".dockercfg", errors);
  } else if (secret.type == "kubernetes.io/dockerconfigjson") {
    require_json(secret, ".dockerconfigjson", errors);
  } else if (secret.type == "kubernetes.io/basic-auth") {
    if (secret.data.contains("username") || secret.data.contains("password")) return;
    require_key(secret, "username", errors);
    require_key(secret, "password", errors);
  } else if (secret.type == "kubernetes.io/ssh-auth") {
    const std::string* key = secret.data.get("ssh-privatekey");
    if (!key || key->empty())
      errors.push_back(schema::required(key_path("data", "ssh-privatekey")));
  } else if (secret.type == "kubernetes.io/tls") {
    require_key(secret, "tls.crt", errors);
    require_key(secret, "tls.key", errors);
  }
}

}  // namespace shoal
