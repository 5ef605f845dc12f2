#pragma once
// Decides which logins may be sent to the registry of an image. Pure.

#include "node/runtime/spec.hpp"

namespace shoal::runtime {

inline constexpr size_t registry_logins_max = 16;

// Returns false if the runtime chooses the registry for an image of this name.
bool names_registry(const std::string& image);
// `key` is the key of the login in a Docker configuration file.
void add_login(Keyring& keyring, const std::string& key, const RegistryLogin& login);
// Returns the logins that match the image, the most specific one first.
std::vector<RegistryLogin> logins_for(Keyring keyring, const std::string& name);

}  // namespace shoal::runtime
