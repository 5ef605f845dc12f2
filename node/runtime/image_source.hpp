#pragma once
// ImageSource tells a container runtime about the images and the registry settings of the cluster.
// Thread safe. Only PushedImage::load blocks.

#include <functional>
#include <optional>

#include "node/runtime/spec.hpp"
#include "schema/codec/oci/loadable.hpp"
#include "schema/codec/oci/name.hpp"

namespace shoal::runtime {

struct LoadRequest {
  std::string name;  // that the image gets in the runtime
  std::function<bool()> cancelled;
  // Blocks until the runtime has the image.
  std::function<Status(const oci::Loadable&, std::function<bool()> cancelled)> import;
};

struct PushedImage {
  std::string id;  // UID:HEX, the namespace that owns the image and the digits of its digest
  // Gets the files from other nodes if necessary, and calls `import`. Errors are for the user.
  std::function<Status(const LoadRequest&)> load;
};

// The content of containerd's hosts.toml, and of ca.crt in the same folder.
struct RegistryFiles {
  std::string hosts, ca;
};

// One mirror, or the registry itself. ctr sends its login to every host of its files, so each host
// has files and pulls of its own.
struct RegistryHost {
  std::string name;  // for messages
  RegistryFiles files;
  std::vector<RegistryLogin> logins;  // those for this host, in order; empty: pull anonymously
};

struct PullPlan {
  std::vector<RegistryHost> hosts;  // in order; empty: the cluster has no settings for the registry
  std::vector<std::string>
      unusable;  // the Secrets of the ImageConfig that are missing or malformed
};

class ImageSource {
 public:
  virtual ~ImageSource() = default;
  // Returns the image that pods of this namespace get in place of one from a registry.
  virtual std::optional<PushedImage> find_pushed(const std::string& namespace_,
                                                 const oci::Name& name) = 0;
  // Returns an empty string if the namespace does not exist.
  virtual std::string namespace_uid(const std::string& namespace_) const = 0;
  virtual bool has_registries() const = 0;
  // `name` is the full name of the request's image.
  virtual PullPlan plan_pull(const ImageRequest& request, const oci::Name& name) const = 0;
};

}  // namespace shoal::runtime
