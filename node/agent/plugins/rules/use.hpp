#pragma once
// A Use is one volume or ResourceClaim that one driver sets up for one pod. It contains everything
// that is needed to undo that after the objects are gone, and no secrets. Pure.

#include "node/agent/plugins/rules/plugin.hpp"

namespace shoal::plugins {

struct Use {
  Uid pod;
  DriverName driver;
  std::string handle;  // the ID of the volume, or the uid of the claim
  // For volumes.
  std::string target_path;
  std::string staging_path;  // empty for inline volumes
  bool attached = false;     // it has a VolumeAttachment
  // For claims.
  std::string claim_namespace, claim_name;

  // The same for all pods that share the volume or claim. For a volume, this is its unique name.
  std::string resource() const;
  std::string id() const;  // also the name of its record
  bool operator==(const Use&) const = default;
};

std::string encode_use(const Use& use);
// Accepts any bytes.
Result<Use> decode_use(std::string_view bytes);

}  // namespace shoal::plugins
