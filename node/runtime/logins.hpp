#pragma once
// Decides which logins may be sent to the registry of an image. Pure.

#include "node/runtime/spec.hpp"

namespace shoal::runtime {

inline constexpr size_t registry_logins_max = 16;
inline constexpr size_t login_bytes_max = 256 << 10;  // of all Secrets that one pull reads

// Returns false if the runtime chooses the registry for an image of this name.
bool names_registry(const std::string& image);
// `key` is the key of the login in a Docker configuration file.
void add_login(Keyring& keyring, const std::string& key, const RegistryLogin& login);
// Returns the key under which a Secret of this type has logins; empty for other types.
std::string_view logins_key(std::string_view secret_type);
// Adds the logins of `text`, the value of that key, and subtracts its size from `bytes_left`.
// Returns false if it is malformed or too large.
bool add_logins(Keyring& keyring, std::string_view secret_type, std::string_view text,
                size_t& bytes_left);
// Returns the logins that match the image, the most specific one first.
std::vector<RegistryLogin> logins_for(Keyring keyring, const std::string& name);
// The same for a repository at `url`, which is the URL of a mirror or the host of a registry.
std::vector<RegistryLogin> logins_at(Keyring keyring, const std::string& url,
                                     const std::string& repository);

}  // namespace shoal::runtime
