#include "node/runtime/logins.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <tuple>

namespace shoal::runtime {
namespace {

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

// As in Kubernetes, exact hosts come before wildcards, and longer paths before shorter ones.
std::vector<RegistryLogin> logins_for(Keyring keyring, const std::string& name) {
  const Repository image = repository_of_image(name);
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

}  // namespace shoal::runtime
