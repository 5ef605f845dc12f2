#include "node/runtime/images/copies_sync.hpp"

#include "node/runtime/images/rules/versions.hpp"
#include "schema/base/log/logging.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::images {
namespace {

constexpr Duration copy_time_max = 4s;  // of one run, which then gives other images their turn
// A failed copy is repeated soon, and after several failures rarely, unless its sources change.
constexpr Duration copy_retry = 4s, slow_copy_retry = 30s;
constexpr int quick_retries_max = 8;
constexpr Duration upload_time = std::chrono::hours(1), release_time = 10s;  // see BlobStore
// An old version is deleted when two checks in a row find it unused.
constexpr Duration unused_check_gap = 30s;

class ImageCopies final : public node::Sync {
 public:
  ImageCopies(std::shared_ptr<ClusterImages> images, const node::WriterSetup& writer)
      : images_(std::move(images)), clock_(*writer.clock), writer_("images", writer) {}

  Status run(const objects::View& view, bool verify) override {
    const objects::ReadCheck reads;
    auto all = view.list<images::PushedImage>("");
    const auto nodes = all.empty() ? ImageNodes() : images_->nodes(view);
    std::ranges::stable_sort(all, {}, [this](const Version& each) {
      const auto found = attempts_.find(each->metadata.uid);
      return found == attempts_.end() ? MonoTime::min() : found->second.last;
    });
    Round round{view, nodes, clock_.mono() + copy_time_max};
    unfinished_ = false;
    for (const Version& version : all) visit(round, *version);
    attempts_ = std::move(round.attempts);
    SHOAL_TRY(reads.status());  // an image that cannot be read must keep its blobs
    if (verify) images_->store().collect(round.needed, round.known, upload_time, release_time);
    if (clock_.mono() >= next_check_) {
      const auto plan = delete_unused(view, all, nodes);
      SHOAL_TRY(reads.status());
      (void)writer_.write(view, plan);
    }
    return round.refusal;
  }

  bool in_progress() const override { return unfinished_; }

 private:
  struct Attempt {
    MonoTime last = MonoTime::min();
    std::string problem;
    int failures = 0;
    std::vector<NodeName> sources;
  };
  struct Round {
    const objects::View& view;
    const ImageNodes& nodes;
    MonoTime deadline;
    std::set<StoredBlob> needed = {}, known = {};
    std::map<Uid, Attempt> attempts = {};
    Status refusal = {};
  };

  void visit(Round& round, const images::PushedImage& image) {
    const NodeName& self = images_->setup().node;
    const auto blobs = blobs_of(round.view, image);
    if (blobs.empty()) return;
    const CopyAction action = copy_action_of(self, image, round.nodes);
    round.known.insert(blobs.begin(), blobs.end());
    if (action != CopyAction::drop) round.needed.insert(blobs.begin(), blobs.end());
    const auto is_here = [this](const StoredBlob& each) { return images_->store().has(each); };
    bool has_copy = action != CopyAction::drop && std::ranges::all_of(blobs, is_here);
    std::string problem;
    if (action == CopyAction::hold && !has_copy) {
      Attempt& attempt = round.attempts[image.metadata.uid] = attempts_[image.metadata.uid];
      has_copy = copy(image, blobs, attempt, round.deadline);
      problem = attempt.problem;
    }
    report(round, image, has_copy, problem);
  }

  bool copy(const images::PushedImage& image, const std::vector<StoredBlob>& blobs,
            Attempt& attempt, MonoTime deadline) {
    if (attempt.sources != image.status.nodes) attempt.failures = 0;
    const Duration retry = attempt.failures < quick_retries_max ? copy_retry : slow_copy_retry;
    if (attempt.failures > 0 && clock_.mono() < attempt.last + retry) return false;
    const auto enough = [&] { return clock_.mono() >= deadline || images_->closed(); };
    if (enough()) {
      unfinished_ = true;
      return false;
    }
    const Status status = images_->fetch(image, blobs, enough);
    const bool failed = !status.ok() && status.code() != Code::timeout;
    const std::string name = image.metadata.namespace_ + "/" + image.metadata.name;
    if (status.ok()) log_info("image_copied", {{"image", name}});
    if (failed && attempt.problem != status.message())
      log_warning("image_copy_failed", {{"image", name}, {"error", status.message()}});
    attempt = {clock_.mono(), failed ? status.message() : "", failed ? attempt.failures + 1 : 0,
               image.status.nodes};
    unfinished_ |= status.code() == Code::timeout;
    return status.ok();
  }

  // A copy can take seconds, so the write is based on a new view.
  void report(Round& round, const images::PushedImage& seen, bool has_copy,
              const std::string& problem) {
    const objects::View view = images_->setup().view();
    const auto image = view.get<images::PushedImage>(seen.metadata.namespace_, seen.metadata.name);
    if (!image || image->metadata.uid != seen.metadata.uid) return;
    const NodeName& self = images_->setup().node;
    auto status = with_report(image->status, self, has_copy, problem, round.nodes);
    // Nodes that have nothing to do with the image leave its status to the others.
    const auto mentions_node = [&](const images::PushedImageStatus& each) {
      return std::ranges::count(each.nodes, self) > 0 ||
             std::ranges::count(each.problems, self, &images::ImageProblem::node) > 0;
    };
    if (status == image->status || (!mentions_node(status) && !mentions_node(image->status)))
      return;
    images::PushedImage next = *image;
    next.status = std::move(status);
    objects::Plan plan;
    plan.units.push_back(objects::unit_of(objects::update_status_of(next), "report a copy"));
    if (const Status written = writer_.write(view, plan); round.refusal.ok())
      round.refusal = written;
  }

  objects::Plan delete_unused(const objects::View& view, std::vector<Version> all,
                              const ImageNodes& nodes) {
    next_check_ = clock_.mono() + unused_check_gap;
    // The first holder decides. It is the same for all versions of a repository.
    std::erase_if(all, [&](const Version& each) {
      const auto holders = holders_of(*each, nodes);
      return holders.empty() || holders.front() != images_->setup().node;
    });
    objects::Plan plan;
    const std::set<Uid> before = std::exchange(unused_, {});
    for (const Version& version : unused_versions(view, all)) {
      unused_.insert(version->metadata.uid);
      if (!before.contains(version->metadata.uid)) continue;
      const auto& kind = objects::View::kind_of<images::PushedImage>();
      plan.units.push_back(objects::unit_of(objects::remove_unchanged(kind, version->metadata),
                                            "delete an old version that nothing uses"));
    }
    return plan;
  }

  const std::shared_ptr<ClusterImages> images_;
  const Clock& clock_;
  node::Writer writer_;
  std::map<Uid, Attempt> attempts_;  // for the images that this node should hold and lacks
  std::set<Uid> unused_;
  MonoTime next_check_ = MonoTime::min();
  bool unfinished_ = false;
};

}  // namespace

node::SyncSpec copies_sync(std::shared_ptr<ClusterImages> images, node::WriterSetup writer) {
  return {"images", {"shoal.dev/pushedimages/"}, [images, writer] {
            return std::make_unique<ImageCopies>(images, writer);
          }};
}

}  // namespace shoal::images
