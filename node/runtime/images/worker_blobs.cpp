#include "node/runtime/images/worker_blobs.hpp"

#include "actors/cluster/context/request_quota.hpp"
#include "node/runtime/images/rules/versions.hpp"

namespace shoal::images {
namespace {

constexpr size_t blob_reads_max = 8;  // under way for one worker
// Longer than the backoff of a pull, so that an interrupted download continues.
constexpr Duration download_kept = std::chrono::minutes(10);

// Blocks.
void answer_worker(ClusterImages& images, const cluster::Member& worker, const ReadBlob& m) {
  const BlobRange& range = m.range;
  if (!uses_blob(images.setup().view(), cluster::represented_nodes(worker), range.owner,
                 {range.digest, range.size}))
    return m.reply.answer(
        Status(Code::forbidden, "no pod of " + worker.name + " uses an image with this blob"));
  if (m.source == images.setup().node) {
    const auto bytes = images.read_own(range, chunk_bytes_max);
    if (!bytes.ok()) return m.reply.answer(bytes.status());
    return m.reply.answer(BlobChunk{Bytes::copy(*bytes)});
  }
  const auto members = images.setup().members();
  const auto source = members.find(m.source);
  if (source == members.end() || !source->second.has_replica())
    return m.reply.answer(Status(Code::not_found, m.source + " has no replica"));
  images.setup().read(source->second, range, m.reply);
}

class Downloads final : public node::Sync {
 public:
  explicit Downloads(std::shared_ptr<ClusterImages> images) : images_(std::move(images)) {}

  Status run(const objects::View&, bool verify) override {
    if (verify) images_->store().collect({}, {}, download_kept, download_kept);
    return {};
  }

 private:
  const std::shared_ptr<ClusterImages> images_;
};

}  // namespace

cluster::WorkerService blob_service(std::shared_ptr<ClusterImages> images, BlockingPool& pool) {
  const cluster::RequestQuota quota(blob_reads_max);
  return [images, &pool, quota](const cluster::Member& from, RemoteMessage request) {
    if (!quota.admit(from.name, request)) return;
    const auto mail = from_remote<ImagesMail>(request);
    if (!mail.ok()) return request.reply.answer(mail.status());
    const auto job = [images, from, m = std::get<ReadBlob>(*mail)] {
      const SharedLock lock(images->in_use());
      if (!images->closed()) answer_worker(*images, from, m);
    };
    // The reads of one worker use one thread, so they cannot delay those of others.
    if (const Status posted = pool.post({"worker-image-reads", "blobs/" + from.name}, job);
        !posted.ok())
      request.reply.answer(posted);
  };
}

node::SyncSpec downloads_sync(std::shared_ptr<ClusterImages> images) {
  return {"images", {}, [images] { return std::make_unique<Downloads>(images); }};
}

}  // namespace shoal::images
