#include "node/runtime/images/blob_api.hpp"

#include "actors/api/access/request/errors.hpp"
#include "actors/api/server/answer.hpp"
#include "actors/net/http/exchange.hpp"
#include "node/runtime/images/rules/registries.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/oci/digest.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::images {
namespace {

Result<uint64_t> byte_count(const api::Call& call, const std::string& name) {
  const auto count = parse_integer<uint64_t>(api::query_value(call.query, name));
  if (!count || *count > blob_bytes_max)
    return api::bad_request("the parameter " + name + " must be a number of at most 64 GiB");
  return *count;
}

// Blocks.
Result<std::string> answer_blob(ClusterImages& images, const api::Call& call) {
  const api::Target& target = call.target;
  if (call.method != "GET" && call.method != "PUT") return api::method_not_allowed();
  if (!oci::is_digest(target.name) || !target.subresource.empty())
    return api::bad_request("the name of a blob must be its SHA-256 digest");
  SHOAL_ASSIGN(const uint64_t size, byte_count(call, "size"));
  SHOAL_ASSIGN(const uint64_t offset, byte_count(call, "offset"));
  if (size == 0 || api::query_has(call.query, "dryRun"))
    return api::bad_request("a blob needs a size above 0, and has no dry run");
  const bool check = api::is_true(api::query_value(call.query, "check"));
  if (call.method == "GET")
    return images.read_own({target.namespace_, target.name, size, offset, check}, chunk_bytes_max);
  const objects::View view = images.setup().view();
  const auto owner = view.get<core::Namespace>("", target.namespace_);
  if (!owner) return api::not_found({"", "namespaces", "Namespace"}, target.namespace_);
  const StoredBlob stored{owner->metadata.uid, {target.name, size}};
  const auto present =
      images.store().append(stored, offset, call.body.view(), namespace_limit(view));
  if (present.ok()) return std::to_string(*present);
  return Status(present.status().code(),
                "node " + images.setup().node + ": " + present.status().message());
}

class BlobApi final : public api::Extensions {
 public:
  BlobApi(std::shared_ptr<api::Extensions> others, std::shared_ptr<ClusterImages> images,
          BlockingPool& pool)
      : others_(std::move(others)), images_(std::move(images)), pool_(pool) {}

  bool serve(const api::Call& call, const std::shared_ptr<http::Exchange>& exchange) override {
    const api::Target& target = call.target;
    if (target.plural != "imageblobs" || target.group != "shoal.dev" ||
        target.version != "v1alpha1")
      return others_->serve(call, exchange);
    const auto job = [images = images_, call, exchange] {
      const SharedLock lock(images->in_use());
      if (images->closed() || exchange->closed()) return;
      auto body = answer_blob(*images, call);
      if (!body.ok()) return api::respond(*exchange, api::status_answer(body.status(), {}));
      api::Answer answer;
      answer.content_type = "application/octet-stream";
      answer.body = std::move(*body);
      api::respond(*exchange, std::move(answer));
    };
    // The uploads of one namespace use one thread, so they cannot delay those of others.
    // Any reader can fill the threads for reads, but each reads only from the node's own disk.
    const Status posted = call.method == "PUT"
                              ? pool_.post({"image-uploads", "images/" + target.namespace_}, job)
                              : pool_.post({"image-reads"}, job);
    if (!posted.ok()) api::respond(*exchange, api::status_answer(posted, {}));
    return true;
  }
  void add_to_document(const api::Call& call, api::Answer& answer) const override {
    others_->add_to_document(call, answer);
  }

 private:
  const std::shared_ptr<api::Extensions> others_;
  const std::shared_ptr<ClusterImages> images_;
  BlockingPool& pool_;
};

}  // namespace

std::shared_ptr<api::Extensions> with_blob_api(std::shared_ptr<api::Extensions> others,
                                               std::shared_ptr<ClusterImages> images,
                                               BlockingPool& pool) {
  return std::make_shared<BlobApi>(std::move(others), std::move(images), pool);
}

}  // namespace shoal::images
