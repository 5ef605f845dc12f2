#include "node/agent/volumes/claims/volume_folders.hpp"

#include <unistd.h>

#include <set>

#include "actors/controllers/framework/admit.hpp"
#include "actors/controllers/persistent_volume/local_path.hpp"
#include "node/agent/volumes/persistent_folder.hpp"
#include "node/agent/volumes/volume_writer.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::agent {
namespace {

// The deletions of a run share this time, so that a large volume does not delay the others.
constexpr Duration deleting_time = std::chrono::milliseconds(500);

bool awaits_creation(const core::PersistentVolume& volume) {
  return controllers::local_folder_of(volume) && !controllers::has_folder(volume) &&
         volume.metadata.deletionTimestamp.is_zero();
}

struct VolumesWithWork {
  static constexpr std::string_view sources[] = {"/persistentvolumes/"};
  static VolumesWithWork derive(const objects::View& view) {
    auto volumes = view.list<core::PersistentVolume>("");
    std::erase_if(volumes, [](const auto& each) {
      return !awaits_creation(*each) && !controllers::awaits_deletion(*each);
    });
    return {std::move(volumes)};
  }
  std::vector<objects::Typed<core::PersistentVolume>> all;
};

class VolumeFolders final : public node::Sync {
 public:
  explicit VolumeFolders(VolumeFoldersSetup setup) : setup_(std::move(setup)) {}

  Status run(const objects::View& view, bool verify) override {
    if (verify) proposed_.clear();  // a proposal may have been lost
    Status first;
    const Duration time_for_each = deleting_time / (std::exchange(unfinished_, 0) + 1);
    const auto pending = view.derived<VolumesWithWork>();
    const objects::Quarantine quarantine(view, "volumes");
    for (const auto& volume : pending->all) {
      const std::string key = std::string(VolumesWithWork::sources[0]) + volume->metadata.name;
      if (quarantine.skips(key)) continue;
      const WorkMark mark = quarantine.mark(key);
      const auto folder = controllers::local_folder_of(*volume);
      if (!folder || !setup_.is_here(folder->node) || !proposed_.insert(volume.revision).second)
        continue;
      const auto path = setup_.volumes_dir + "/" + folder->name;
      const Status status = awaits_creation(*volume) ? create(view, *volume, path)
                                                     : remove(view, volume, path, time_for_each);
      if (first.ok()) first = status;
    }
    return first;
  }

  bool in_progress() const override { return unfinished_ > 0; }

 private:
  Status create(const objects::View& view, const core::PersistentVolume& volume,
                const std::string& path) {
    VolumePlan plan;
    plan.host_path = path;
    plan.host_path_type = "DirectoryOrCreate";
    SHOAL_TRY(prepare_persistent_folder(plan));
    return propose(view, controllers::finish_creation(volume));
  }

  Status remove(const objects::View& view, const objects::Typed<core::PersistentVolume>& volume,
                const std::string& path, Duration time) {
    const MonoTime end = setup_.clock->mono() + time;
    if (!remove_tree(path, [&] { return setup_.clock->mono() >= end; })) {
      proposed_.erase(volume.revision);
      ++unfinished_;
      return {};
    }
    if (rmdir(path.c_str()) != 0 && errno != ENOENT)
      return {Code::unavailable, shim::with_errno("cannot delete " + path)};
    return propose(view, controllers::finish_deletion(*volume));
  }

  Status propose(const objects::View& view, const objects::Plan& plan) {
    if (setup_.writer.on_worker()) {
      for (const auto& unit : plan.units)
        SHOAL_TRY(setup_.writer.post(setup_.node, view, unit.operations.front(), {}, 0));
      return {};
    }
    const auto row = controllers::row<controllers::LocalPathProvisioner>();
    api::WriteContext write;
    write.caller = controllers::caller_of(row);
    write.manager.name = controllers::manager_of(row);
    write.now = setup_.clock->wall();
    auto admitted = controllers::admit(write, view, plan);
    for (auto& proposal : admitted.proposals)
      setup_.writer.proposer()(std::move(proposal.transaction), {});
    return admitted.settled.reasons.empty() ? Status() : admitted.settled.reasons[0].status;
  }

  const VolumeFoldersSetup setup_;
  std::set<Revision> proposed_;
  int unfinished_ = 0;  // deletions
};

}  // namespace

node::SyncSpec volume_folders(VolumeFoldersSetup setup) {
  return {"volumes", {VolumesWithWork::sources[0]}, [setup] {
            return std::make_unique<VolumeFolders>(setup);
          }};
}

}  // namespace shoal::agent
