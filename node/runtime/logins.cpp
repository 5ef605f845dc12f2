#include "node/runtime/logins.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <tuple>

#include "schema/base/base64.hpp"
#include "schema/base/json/lookup.hpp"

namespace shoal::runtime {
namespace {

constexpr std::string_view legacy_secret_type = "kubernetes.io/dockercfg";

Repository split_repository(std::string text) {
  if (!text.ends_with('/')) text += '/';
  const size_t slash = text.find('/'), colon = std::min(text.find(':'), slash);
  return {text.substr(0, colon), text.substr(colon, slash - colon), text.substr(slash)};
}

// The result is empty if the name does not say which registry the runtime will contact.
Repository repository_of_image(std::string image) {
  image = image.substr(0, image.find('@'));
  image = image.substr(0, image.find(':', image.rfind('/') + 1));
  const std::string first = image.substr(0, image.find('/'));
  const bool has_host = first == "localhost" || first.find_first_of(".:") != first.npos;
  return has_host && first != image ? split_repository(image) : Repository();
}

// The key of a login may be a URL that includes the version of the registry's API.
Repository repository_of_login(std::string key) {
  if (const size_t scheme = key.find("://"); scheme != key.npos) key.erase(0, scheme + 3);
  Repository parts = split_repository(key);
  if (parts.path.starts_with("/v1/") || parts.path.starts_with("/v2/")) parts.path.erase(0, 3);
  return parts;
}

bool covers(Repository login, Repository image) {
  // Dots are replaced with slashes, so that an asterisk matches only within one label.
  std::replace(login.host.begin(), login.host.end(), '.', '/');
  std::replace(image.host.begin(), image.host.end(), '.', '/');
  constexpr size_t host_bytes_max = 253;
  return login.port == image.port && image.path.starts_with(login.path) &&
         std::max(login.host.size(), image.host.size()) <= host_bytes_max &&
         fnmatch(login.host.c_str(), image.host.c_str(), FNM_PATHNAME) == 0;
}

// As in Kubernetes, exact hosts come before wildcards, and longer paths before shorter ones.
std::vector<RegistryLogin> matching_logins(Keyring keyring, const Repository& image) {
  std::erase_if(keyring, [&](const ScopedLogin& each) { return !covers(each.scope, image); });
  std::ranges::stable_sort(keyring, std::greater(), [](const ScopedLogin& each) {
    return std::tuple(!each.fallback, each.scope.host, each.scope.path);
  });
  std::vector<RegistryLogin> logins;
  for (const ScopedLogin& each : keyring)
    if (each.fallback == keyring.front().fallback && logins.size() < registry_logins_max)
      logins.push_back(each.login);
  return logins;
}

RegistryLogin login_of(const json::Value& entry) {
  const auto joined = decode_base64(json::text_at(entry, "auth"));
  const size_t colon = joined.ok() ? joined->find(':') : std::string::npos;
  if (colon == std::string::npos)
    return {json::text_at(entry, "username"), json::text_at(entry, "password")};
  return {joined->substr(0, colon), joined->substr(colon + 1)};
}

}  // namespace

bool names_registry(const std::string& image) {
  return !repository_of_image(image).host.empty();
}

// `docker login` stores the login for its default registry HOST as https://index.HOST/v1/.
void add_login(Keyring& keyring, const std::string& key, const RegistryLogin& login) {
  constexpr std::string_view index = "index.";
  const Repository scope = repository_of_login(key);
  keyring.push_back({scope, login});
  if (scope.host.starts_with(index) && scope.port.empty() && scope.path == "/")
    keyring.push_back({{scope.host.substr(index.size()), "", "/"}, login, true});
}

std::string_view logins_key(std::string_view secret_type) {
  if (secret_type == legacy_secret_type) return ".dockercfg";
  return secret_type == "kubernetes.io/dockerconfigjson" ? ".dockerconfigjson" : "";
}

bool add_logins(Keyring& keyring, std::string_view secret_type, std::string_view text,
                size_t& bytes_left) {
  if (text.size() > bytes_left) return false;
  bytes_left -= text.size();
  const json::Value parsed = json::parse_or_null(text);
  const json::Value& logins =
      secret_type == legacy_secret_type ? parsed : json::at(parsed, "auths");
  if (!logins.is_object()) return false;
  for (const auto& [key, entry] : logins.members()) add_login(keyring, key, login_of(entry));
  return true;
}

std::vector<RegistryLogin> logins_for(Keyring keyring, const std::string& name) {
  return matching_logins(std::move(keyring), repository_of_image(name));
}

std::vector<RegistryLogin> logins_at(Keyring keyring, const std::string& url,
                                     const std::string& repository) {
  Repository there = repository_of_login(url);
  there.path += repository + "/";
  return matching_logins(std::move(keyring), there);
}

}  // namespace shoal::runtime
