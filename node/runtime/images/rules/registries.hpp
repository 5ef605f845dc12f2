#pragma once
// Reads the cluster's ImageConfig. Pure.

#include "schema/kinds/images/image_constants.hpp"
#include "storage/objects/view.hpp"

namespace shoal::images {

// Returns how many bytes the blobs of one namespace may take on a node.
uint64_t namespace_limit(const objects::View& view);

// Returns the entry for this host, or else the one with an asterisk, or null.
const ImageRegistry* registry_entry(const ImageConfig& config, std::string_view host);

// Returns containerd's file hosts.toml for a valid entry. It expects the CA in ca.crt beside it.
std::string hosts_toml(const ImageRegistry& registry);

}  // namespace shoal::images
