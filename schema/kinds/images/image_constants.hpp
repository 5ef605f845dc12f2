#pragma once
// The names and limits that nodes and `shoal push` agree on. Pure.

#include <string>

#include "schema/kinds/images/images.hpp"

namespace shoal::images {

inline constexpr std::string_view config_name = "cluster";  // of the ImageConfig
// The pods of all namespaces may run the images that were pushed to this namespace.
inline constexpr std::string_view shared_namespace = "kube-public";
// Lists the architectures of a PushedImage, as in "amd64,arm64". Without it, any node is tried.
inline constexpr std::string_view architectures_annotation = "shoal.dev/architectures";

inline constexpr size_t copies_wanted = 3;
inline constexpr uint64_t blob_bytes_max = uint64_t{64} << 30;
inline constexpr size_t chunk_bytes_max = 2 << 20;  // of a blob in one request

// Returns the names of the Secrets in logins_namespace that the pods of a namespace may pull with.
inline constexpr std::string_view logins_namespace = "kube-system";
std::vector<std::string> login_secrets(const ImageRegistry& registry, std::string_view namespace_);

uint64_t bytes_of(const PushedImage& image);
std::string size_text(uint64_t bytes);  // such as 1.5 MiB

// Returns the URL of a part of a blob (node/runtime/images/blob_api.hpp).
inline std::string blob_url(const std::string& namespace_, const std::string& digest, uint64_t size,
                            uint64_t offset) {
  return "/apis/shoal.dev/v1alpha1/namespaces/" + namespace_ + "/imageblobs/" + digest +
         "?size=" + std::to_string(size) + "&offset=" + std::to_string(offset);
}

}  // namespace shoal::images
