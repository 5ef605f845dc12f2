#pragma once
// Computes the /etc/resolv.conf of a pod from its dnsPolicy and dnsConfig. Pure.

#include "node/runtime/spec.hpp"

namespace shoal::core {
struct Pod;
}

namespace shoal::agent {

struct SpecContext;

// The limits of Kubernetes. Further entries are left out.
inline constexpr size_t name_servers_max = 3;
inline constexpr size_t search_domains_max = 32;

// Accepts any text, and ignores lines that it does not know.
runtime::Resolver parse_resolv_conf(const std::string& text);
runtime::Resolver resolver_of(const core::Pod& pod, const SpecContext& spec_context);

}  // namespace shoal::agent
