#include "node/runtime/images/cluster_images.hpp"

#include <fmt/format.h>

#include <future>

#include "actors/api/access/request/errors.hpp"
#include "actors/net/tls/token.hpp"
#include "node/runtime/images/rules/registries.hpp"
#include "node/runtime/images/rules/versions.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/sha256.hpp"
#include "schema/codec/oci/digest.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::images {
namespace {

constexpr Duration source_check_gap = 200ms;  // between checks whether a source is still alive

}  // namespace

struct ClusterImages::Transfer {
  std::string namespace_;
  uint64_t limit_bytes = 0;
  std::vector<NodeName> sources;
  const std::function<bool()>& enough;
};

std::vector<StoredBlob> blobs_of(const objects::View& view, const images::PushedImage& image) {
  std::vector<StoredBlob> blobs;
  if (const auto owner = view.get<core::Namespace>("", image.metadata.namespace_))
    for (const images::ImageBlob& each : image.spec.blobs)
      blobs.push_back({owner->metadata.uid, {each.digest, uint64_t(each.size)}});
  return blobs;
}

ClusterImages::ClusterImages(ImagesSetup setup)
    : setup_(std::move(setup)),
      store_(setup_.folder, setup_.reserve),
      secret_(tls::random_bytes(32)) {}

void ClusterImages::close() {
  closed_ = true;
  const Lock all_have_ended(users_);
}

ImageNodes ClusterImages::nodes(const objects::View& view) const {
  ImageNodes nodes;
  for (const auto& [name, member] : setup_.members()) {
    if (member.worker) continue;
    nodes.members.insert(name);
    // A member that only serves the API has no Node.
    if (member.dead || member.witness || !view.get<core::Node>("", name)) continue;
    nodes.replicas.push_back(name);
  }
  return nodes;
}

Result<Bytes> ClusterImages::read_from(const NodeName& source, const BlobRange& range) const {
  const auto answer = std::make_shared<std::promise<Result<BlobChunk>>>();
  auto future = answer->get_future();
  for (bool sent = false;
       !sent || future.wait_for(source_check_gap) != std::future_status::ready;) {
    const auto members = setup_.members();
    const auto member = members.find(source);
    if (member == members.end() || member->second.dead || closed_)
      return Status(Code::unavailable, "it is down");
    if (!sent) {
      sent = true;
      setup_.read(member->second, range, Reply<BlobChunk>([answer](Result<BlobChunk> got) {
                    answer->set_value(std::move(got));
                  }));
    }
  }
  const auto chunk = future.get();
  if (chunk.status().code() == Code::not_found) return chunk.status();
  if (!chunk.ok()) return Status(Code::unavailable, chunk.status().message());
  if (chunk->bytes.size() == 0) return Status(Code::unavailable, "it answers without data");
  return chunk->bytes;
}

Result<std::string> ClusterImages::read_own(const BlobRange& range, size_t bytes_max) {
  const auto owner = setup_.view().get<core::Namespace>("", range.owner);
  if (!owner) return api::not_found({"", "namespaces", "Namespace"}, range.owner);
  const StoredBlob stored{owner->metadata.uid, {range.digest, range.size}};
  if (range.check && store_.drop_if_damaged(stored))
    log_warning("image_blob_damaged", {{"path", store_.path(stored)}});
  return store_.read(stored, range.offset, bytes_max);
}

Status ClusterImages::copy_from(const NodeName& source, const Transfer& transfer,
                                const StoredBlob& stored) {
  const auto& [digest, size] = stored.blob;
  SHOAL_ASSIGN(uint64_t present, store_.append(stored, 0, "", transfer.limit_bytes));
  while (present < size) {
    if (transfer.enough()) return {Code::timeout, "the copy was interrupted"};
    const BlobRange range{transfer.namespace_, digest, size, present};
    SHOAL_ASSIGN(const Bytes chunk, read_from(source, range));
    SHOAL_ASSIGN(present, store_.append(stored, present, chunk.view(), transfer.limit_bytes));
  }
  return {};
}

Status ClusterImages::fetch_blob(Transfer& transfer, const StoredBlob& stored) {
  std::string reasons;
  auto& sources = transfer.sources;
  for (size_t tried = 0; tried < sources.size(); ++tried) {
    const NodeName source = sources.front();
    const Status status = copy_from(source, transfer, stored);
    if (status.code() == Code::invalid) {
      // A node checks its copy when somebody asks it to, and deletes it if it is damaged.
      const auto& [digest, size] = stored.blob;
      (void)read_from(source, {transfer.namespace_, digest, size, 0, true});
    } else if (status.code() != Code::not_found && status.code() != Code::unavailable) {
      return status;
    }
    if (status.code() != Code::not_found)
      reasons += fmt::format("; node {}: {}", source, status.message());
    std::ranges::rotate(sources, sources.begin() + 1);
  }
  return {Code::not_found,
          fmt::format("no live node has the blob {}{}. Start a node that has the image, or run "
                      "`shoal push` again",
                      stored.blob.digest, reasons)};
}

Status ClusterImages::fetch(const images::PushedImage& image, const std::vector<StoredBlob>& blobs,
                            const std::function<bool()>& enough) {
  const objects::View view = setup_.view();
  Transfer transfer{image.metadata.namespace_, namespace_limit(view),
                    sources_of(image, setup_.node, nodes(view)), enough};
  for (const StoredBlob& stored : blobs)
    if (!store_.has(stored)) SHOAL_TRY(fetch_blob(transfer, stored));
  return {};
}

Result<oci::Variant> ClusterImages::own_variant(const images::PushedImage& image,
                                                const std::vector<StoredBlob>& blobs,
                                                const std::function<bool()>& enough) {
  const auto root = std::ranges::find(blobs, image.spec.digest,
                                      [](const StoredBlob& each) { return each.blob.digest; });
  if (root == blobs.end()) return Status(Code::not_found, "its namespace is gone");
  const auto read = [&](const oci::Blob& blob) -> Result<std::string> {
    const StoredBlob stored{root->owner, blob};
    if (!std::ranges::count(blobs, stored))
      return Status(Code::not_found, "it lacks the blob " + blob.digest);
    drop_damaged(image, {stored});
    if (const Status status = fetch(image, {stored}, enough); !status.ok())
      return Status(Code::unavailable, status.message());
    return store_.read(stored, 0, oci::document_bytes_max);
  };
  SHOAL_ASSIGN(const auto variants, oci::variants_of(root->blob, read));
  for (const oci::Variant& variant : variants)
    if (variant.architecture == oci::own_architecture()) return variant;
  return Status(Code::invalid,
                fmt::format("it is not built for linux/{}, the platform of this node",
                            oci::own_architecture()));
}

bool ClusterImages::drop_damaged(const images::PushedImage& image,
                                 const std::vector<StoredBlob>& blobs) {
  const auto sources = sources_of(image, setup_.node, nodes(setup_.view()));
  const bool has_other_copy =
      !sources.empty() && std::ranges::count(image.status.nodes, sources.front()) > 0;
  bool dropped = false;
  for (const StoredBlob& stored : blobs) {
    if (!store_.drop_if_damaged(stored, has_other_copy)) continue;
    log_warning("image_blob_damaged", {{"path", store_.path(stored)}});
    dropped = true;
  }
  return dropped;
}

Status ClusterImages::load(const images::PushedImage& image, const runtime::LoadRequest& request) {
  const SharedLock lock(in_use());
  const std::function<bool()> cancelled = [&] { return closed_ || request.cancelled(); };
  if (cancelled()) return {Code::unavailable, "the call was cancelled"};
  const auto blobs = blobs_of(setup_.view(), image);
  const auto pinned = store_.pin(blobs);
  SHOAL_ASSIGN(const oci::Variant variant, own_variant(image, blobs, cancelled));
  std::vector<StoredBlob> layers;
  for (const oci::Blob& layer : variant.layers) {
    layers.push_back({blobs.front().owner, layer});
    if (!std::ranges::count(blobs, layers.back()))
      return {Code::invalid, "it lacks the blob " + layer.digest};
  }
  const std::string secret = sha256_hex(blobs.front().owner + secret_);
  const auto import = [&]() -> Status {
    std::vector<oci::LayerFile> files;
    for (const StoredBlob& layer : layers) {
      SHOAL_ASSIGN(std::string magic, store_.read(layer, 0, oci::magic_bytes));
      files.push_back({store_.path(layer), std::move(magic)});
    }
    return request.import(oci::private_image(request.name, secret, variant, files), cancelled);
  };
  SHOAL_TRY(fetch(image, layers, cancelled));
  const Status status = import();
  if (status.ok() || cancelled() || !drop_damaged(image, layers)) return status;
  SHOAL_TRY(fetch(image, layers, cancelled));
  return import();
}

std::optional<runtime::PushedImage> ClusterImages::find_pushed(const std::string& namespace_,
                                                               const oci::Name& name) {
  const objects::View view = setup_.view();
  const Version version = images::find_pushed(view, namespace_, name);
  if (!version) return std::nullopt;
  const auto owner = view.get<core::Namespace>("", version->metadata.namespace_);
  if (!owner) return std::nullopt;
  const auto load_it = [self = shared_from_this(), version](const runtime::LoadRequest& request) {
    return self->load(*version, request);
  };
  return runtime::PushedImage{owner->metadata.uid + ":" + oci::hex_of(version->spec.digest),
                              load_it};
}

std::string ClusterImages::namespace_uid(const std::string& namespace_) const {
  const auto found = setup_.view().get<core::Namespace>("", namespace_);
  return found ? found->metadata.uid : "";
}

bool ClusterImages::has_registries() const {
  const auto config = setup_.view().get<images::ImageConfig>("", config_name);
  return config && !config->spec.registries.empty();
}

runtime::PullPlan ClusterImages::plan_pull(const runtime::ImageRequest& request,
                                           const oci::Name& name) const {
  return images::plan_pull(setup_.view(), request, name);
}

}  // namespace shoal::images
