#include "schema/codec/oci/manifest.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/codec/oci/digest.hpp"

namespace shoal::oci {
namespace {

Status malformed(const Blob& document, std::string_view why) {
  return {Code::invalid, fmt::format("the document {} {}", document.digest, why)};
}

class VariantSearch {
 public:
  explicit VariantSearch(const ReadDocument& read) : read_(read) {}

  // Returns not_found if this manifest or its configuration is absent.
  Status visit(const Blob& blob, std::vector<Blob> parents) {
    if (++visited_ > manifests_max)
      return {Code::invalid, fmt::format("the image has more than {} manifests", manifests_max)};
    SHOAL_ASSIGN(const json::Value document, load(blob));
    parents.push_back(blob);
    if (!document.find("manifests")) return add_variant(document, std::move(parents));
    for (const json::Value& entry : json::list_at(document, "manifests")) {
      const std::string_view system = json::at(json::at(entry, "platform"), "os").text_or_empty();
      if (!system.empty() && system != "linux") continue;
      SHOAL_ASSIGN(const Blob child, read_descriptor(entry));
      if (const Status status = visit(child, parents); status.code() != Code::not_found)
        SHOAL_TRY(status);
    }
    return {};
  }

  std::vector<Variant> found;

 private:
  Result<json::Value> load(const Blob& blob) {
    if (blob.size > bytes_left_)
      return Status(Code::invalid, "the manifests and configurations are larger than 4 MiB");
    SHOAL_ASSIGN(const std::string text, read_(blob));
    bytes_left_ -= blob.size;
    if (text.size() != blob.size || digest_of(text) != blob.digest)
      return malformed(blob, "is damaged");
    auto document = json::parse(text, {.depth_max = 64});
    if (!document.ok() || !document->is_object()) return malformed(blob, "is not a JSON object");
    return std::move(*document);
  }

  Status add_variant(const json::Value& manifest, std::vector<Blob> documents) {
    if (!manifest.find("config")) return malformed(documents.back(), "is not a manifest");
    SHOAL_ASSIGN(const Blob blob, read_descriptor(json::at(manifest, "config")));
    SHOAL_ASSIGN(const json::Value config, load(blob));
    if (json::at(config, "os").text_or_empty() != "linux") return {};
    Variant variant;
    variant.architecture = json::at(config, "architecture").text_or_empty();
    variant.settings = json::at(config, "config");
    for (const json::Value& entry : json::list_at(manifest, "layers")) {
      SHOAL_ASSIGN(const Blob layer, read_descriptor(entry));
      variant.layers.push_back(layer);
    }
    for (const json::Value& id : json::list_at(json::at(config, "rootfs"), "diff_ids"))
      variant.diff_ids.emplace_back(id.text_or_empty());
    if (variant.layers.size() > layers_max)
      return malformed(documents.back(), fmt::format("has more than {} layers", layers_max));
    if (variant.diff_ids.size() != variant.layers.size() ||
        !std::ranges::all_of(variant.diff_ids, is_digest))
      return malformed(blob, "does not describe the layers of its manifest");
    variant.documents = std::move(documents);
    variant.documents.push_back(blob);
    found.push_back(std::move(variant));
    return {};
  }

  const ReadDocument& read_;
  size_t visited_ = 0, bytes_left_ = document_bytes_max;
};

}  // namespace

Result<std::vector<Variant>> variants_of(const Blob& root, const ReadDocument& read) {
  VariantSearch search(read);
  const Status status = search.visit(root, {});
  if (!status.ok()) return Status(Code::invalid, status.message());
  if (search.found.empty()) return Status(Code::invalid, "it contains no image for Linux");
  return std::move(search.found);
}

Result<Blob> read_descriptor(const json::Value& descriptor) {
  const std::string_view digest = json::at(descriptor, "digest").text_or_empty();
  const json::Value& size = json::at(descriptor, "size");
  if (!is_digest(digest) || !size.is_integer() || size.integer() <= 0)
    return Status(Code::invalid, "a manifest names a file without a SHA-256 digest or a size");
  return Blob{std::string(digest), uint64_t(size.integer())};
}

json::Value descriptor_of(const Blob& blob, std::string_view media_type) {
  return json::Members{
      {"mediaType", media_type}, {"digest", blob.digest}, {"size", int64_t(blob.size)}};
}

}  // namespace shoal::oci
