#pragma once
// The handle with which a worker sends requests about credentials to its upstream.

#include <functional>

#include "node/identity/kubelet_port/credentials.capnp.hpp"

namespace shoal::identity {

inline constexpr std::string_view credentials_target = "credentials";
// A replica delays its answer to GetCertificate for this long if nothing changes.
inline constexpr Duration certificate_wait = std::chrono::seconds(30);
// Clients of the worker's port can fill these places while its replica is slow.
inline constexpr size_t caller_checks_max = 16;  // in progress for one worker

// See Cluster::ask_upstream.
using AskIssuer = std::function<void(const CredentialsMail& request, Duration deadline)>;

}  // namespace shoal::identity
