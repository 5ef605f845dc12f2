#include "tools/operations/push/contents.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <filesystem>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/oci/digest.hpp"

namespace shoal::push {
namespace {

constexpr size_t images_max = 256;
const std::string media_prefix = "application/vnd.oci.image.";

Status damage(const std::string& what) {
  return {Code::invalid, "it is damaged: " + what + ". Create the archive again"};
}

// Finds the digest in blobs/sha256/HEX, HEX.json and sha256:HEX. Other digits in names,
// as in HEX.tar, may be those of something else.
std::string digest_in(std::string_view path) {
  if (path.starts_with("blobs/sha256/")) path.remove_prefix(path.rfind('/') + 1);
  if (path.ends_with(".json")) path = path.substr(0, path.find('.'));
  const std::string digest = path.starts_with(oci::digest_prefix)
                                 ? std::string(path)
                                 : std::string(oci::digest_prefix).append(path);
  return oci::is_digest(digest) ? digest : "";
}

// Returns the name in the annotations of a descriptor; only ":TAG" if they lack the repository.
std::string annotated_name(const json::Value& descriptor) {
  const json::Value& annotations = json::at(descriptor, "annotations");
  const std::string full(json::at(annotations, "io.containerd.image.name").text_or_empty());
  const std::string own(json::at(annotations, "org.opencontainers.image.ref.name").text_or_empty());
  if (!full.empty()) return full;
  return own.empty() || own.find_first_of(":/") != own.npos ? own : ":" + own;
}

class ContentsReader {
 public:
  ContentsReader(const ArchiveMembers& members, std::string unnamed)
      : members_(members), unnamed_(std::move(unnamed)) {}

  Result<Contents> read() {
    for (const auto& [path, member] : members_) {
      if (const auto claimed = digest_in(path); !claimed.empty() && claimed != member.blob.digest)
        return damage("the content of " + path + " does not have this digest");
      by_digest_.emplace(member.blob.digest, &member);
    }
    SHOAL_ASSIGN(const json::Value index, document("index.json"));
    SHOAL_ASSIGN(const json::Value list, document("manifest.json"));
    if (!json::list_at(index, "manifests").empty()) {
      SHOAL_TRY(add_layout(index));
    } else if (list.is_array()) {
      for (const json::Value& entry : list.elements()) SHOAL_TRY(add_saved(entry));
    }
    if (!found_.images.empty()) return std::move(found_);
    return Status(Code::invalid,
                  "it contains no image. Create it with `docker save` (not `docker export`), "
                  "`podman save`, or any tool that writes an OCI archive");
  }

 private:
  // Returns a null value if the file is absent.
  Result<json::Value> document(const std::string& path) const {
    if (!members_.contains(path)) return json::Value();
    auto parsed = json::parse(members_.at(path).text);
    if (!parsed.ok()) return damage(path + " is not JSON");
    return parsed;
  }

  oci::Blob add_text(const json::Value& document) {
    const std::string text = json::print(document), digest = oci::digest_of(text);
    found_.texts[digest] = text;
    return {digest, text.size()};
  }

  // Entries with the same name are the platforms of one image.
  Status add_layout(const json::Value& index) {
    std::map<std::string, json::Array> by_name;
    for (const json::Value& entry : json::list_at(index, "manifests")) {
      // Signatures and attestations refer to an image, but are not images themselves.
      if (json::at(entry, "annotations").find("io.containerd.manifest.subject") ||
          json::at(json::at(entry, "platform"), "os").text_or_empty() == "unknown")
        continue;
      by_name[annotated_name(entry)].push_back(entry);
    }
    for (const auto& [name, entries] : by_name) {
      SHOAL_ASSIGN(oci::Blob root, oci::read_descriptor(entries.front()));
      if (entries.size() > 1)
        root = add_text(json::Members{{"schemaVersion", 2},
                                      {"mediaType", media_prefix + "index.v1+json"},
                                      {"manifests", entries}});
      SHOAL_TRY(add_image(name, root));
    }
    return {};
  }

  Result<const ArchiveMember*> member_named(const json::Value& path) const {
    const std::string name = std::filesystem::path(path.text_or_empty()).lexically_normal();
    if (!members_.contains(name)) return damage("the file " + name + " is missing");
    return &members_.at(name);
  }

  // The old format of `docker save` has no manifest.
  Status add_saved(const json::Value& entry) {
    SHOAL_ASSIGN(const ArchiveMember* config, member_named(json::at(entry, "Config")));
    json::Array layers;
    for (const json::Value& path : json::list_at(entry, "Layers")) {
      SHOAL_ASSIGN(const ArchiveMember* layer, member_named(path));
      const char* suffix = layer->gzipped ? "+gzip" : layer->diff_id.empty() ? "+zstd" : "";
      layers.push_back(oci::descriptor_of(layer->blob, media_prefix + "layer.v1.tar" + suffix));
    }
    const oci::Blob root = add_text(
        json::Members{{"schemaVersion", 2},
                      {"mediaType", media_prefix + "manifest.v1+json"},
                      {"config", oci::descriptor_of(config->blob, media_prefix + "config.v1+json")},
                      {"layers", layers}});
    for (const json::Value& tag : json::list_at(entry, "RepoTags"))
      SHOAL_TRY(add_image(std::string(tag.text_or_empty()), root));
    return json::list_at(entry, "RepoTags").empty() ? add_image("", root) : Status();
  }

  Status add_variant(const oci::Variant& variant, Image& image) {
    for (size_t i = 0; i < variant.layers.size(); ++i) {
      const oci::Blob& layer = variant.layers[i];
      const auto found = by_digest_.find(layer.digest);
      if (found == by_digest_.end() || found->second->blob != layer)
        return damage("the layer " + layer.digest + " is missing");
      if (!found->second->diff_id.empty() && found->second->diff_id != variant.diff_ids[i])
        return damage(
            fmt::format("layer {} does not have its digest {}", i + 1, variant.diff_ids[i]));
      found_.positions[layer.digest] = found->second->position;
    }
    image.blobs.insert(variant.layers.begin(), variant.layers.end());
    image.blobs.insert(variant.documents.begin(), variant.documents.end());
    image.architectures.insert(variant.architecture);
    const json::Value& ports = json::at(variant.settings, "ExposedPorts");
    if (!ports.is_object()) return {};
    for (const auto& [key, nothing] : ports.members()) {
      int port = 0;
      const std::string_view rest = std::from_chars(key.data(), key.data() + key.size(), port).ptr;
      if (port > 0 && (rest.empty() || rest == "/tcp")) image.tcp_ports.insert(port);
    }
    return {};
  }

  Result<oci::Name> name_of(std::string text) const {
    text = text.substr(0, text.find('@'));
    if (text.empty() || text.starts_with(':')) text = unnamed_ + text;
    if (text.empty() || text.starts_with(':'))
      return Status(Code::invalid, "its image has no name. Choose one with --as");
    auto name = oci::parse_name(text);
    if (!name.ok()) return Status(Code::invalid, name.status().message());
    return name;
  }

  Status add_image(const std::string& name, const oci::Blob& root) {
    Image image;
    SHOAL_ASSIGN(image.name, name_of(name));
    image.root = root;
    const auto read_document = [this](const oci::Blob& blob) -> Result<std::string> {
      if (const auto found = by_digest_.find(blob.digest); found != by_digest_.end())
        found_.texts.emplace(blob.digest, found->second->text);
      if (found_.texts.contains(blob.digest)) return found_.texts.at(blob.digest);
      return Status(Code::not_found, "it is damaged: the file " + blob.digest + " is missing");
    };
    SHOAL_ASSIGN(const auto variants, oci::variants_of(root, read_document));
    for (const oci::Variant& variant : variants) {
      // An archive may have the manifests of all platforms, and the layers of one.
      const auto is_absent = [this](const oci::Blob& each) {
        return !by_digest_.contains(each.digest);
      };
      if (variants.size() > 1 && std::ranges::any_of(variant.layers, is_absent)) continue;
      SHOAL_TRY(add_variant(variant, image));
    }
    if (image.blobs.empty()) return damage("layers of " + image.name.text() + " are missing");
    for (const Image& other : found_.images)
      if (other.name.text() == image.name.text())
        return {Code::invalid, "it has several images with the name " + image.name.text()};
    if (found_.images.size() == images_max) return {Code::invalid, "it has more than 256 images"};
    found_.images.push_back(std::move(image));
    return {};
  }

  const ArchiveMembers& members_;
  const std::string unnamed_;
  std::map<std::string, const ArchiveMember*> by_digest_;
  Contents found_;
};

}  // namespace

Result<Contents> contents_of(const ArchiveMembers& members, const std::string& unnamed) {
  return ContentsReader(members, unnamed).read();
}

std::string repository_for_file(const std::string& path) {
  const std::string file = path.substr(path.rfind('/') + 1);
  const std::string stem = to_lower(file.substr(0, file.find('.')));
  const auto name = oci::parse_name(stem);
  return name.ok() && name->path == stem ? stem : "";
}

Status rename_image(Contents& contents, const oci::Name& name) {
  for (const Image& image : contents.images)
    if (image.root != contents.images.front().root)
      return {Code::invalid, fmt::format("it contains several images, such as {} and {}",
                                         contents.images.front().name.text(), image.name.text())};
  contents.images.resize(1);
  contents.images.front().name = name;
  return {};
}

}  // namespace shoal::push
