#include "node/volumes/volume_deletion.hpp"

#include <filesystem>
#include <set>

#include "actors/controllers/admit.hpp"
#include "actors/controllers/persistent_volume/local_path.hpp"

namespace shoal::node {
namespace {

struct DeletedVolumes {
  static constexpr std::string_view sources[] = {"/persistentvolumes/"};
  static DeletedVolumes derive(const objects::View& view) {
    auto volumes = view.list<core::PersistentVolume>("");
    std::erase_if(volumes, [](const auto& each) { return !controllers::awaits_deletion(*each); });
    return {std::move(volumes)};
  }
  std::vector<objects::Typed<core::PersistentVolume>> all;
};

class VolumeDeletion final : public Sync {
 public:
  explicit VolumeDeletion(VolumeDeletionSetup setup) : setup_(std::move(setup)) {}

  Status run(const objects::View& view, bool verify) override {
    if (verify) proposed_.clear();  // a proposal may have been lost
    Status first;
    const auto deleted = view.derived<DeletedVolumes>();
    for (const auto& volume : deleted->all) {
      const auto folder = controllers::local_folder_of(*volume);
      if (!folder || !setup_.is_here(folder->node) || !proposed_.insert(volume.revision).second)
        continue;
      const Status status = remove(view, *volume, setup_.volumes_dir + "/" + folder->name);
      if (first.ok()) first = status;
    }
    return first;
  }

 private:
  Status remove(const objects::View& view, const core::PersistentVolume& volume,
                const std::string& path) {
    std::error_code error;
    std::filesystem::remove_all(path, error);
    if (error) return {Code::unavailable, "cannot delete " + path + ": " + error.message()};
    const auto row = controllers::row<controllers::LocalPathProvisioner>();
    api::WriteContext write;
    write.caller = controllers::caller_of(row);
    write.manager.name = controllers::manager_of(row);
    write.now = setup_.clock->wall();
    auto admitted = controllers::admit(write, view, controllers::finish_deletion(volume));
    for (auto& proposal : admitted.proposals) setup_.propose(std::move(proposal.transaction), {});
    return admitted.settled.reasons.empty() ? Status() : admitted.settled.reasons[0].status;
  }

  const VolumeDeletionSetup setup_;
  std::set<Revision> proposed_;
};

}  // namespace

SyncSpec volume_deletion(VolumeDeletionSetup setup) {
  return {"volumes", {DeletedVolumes::sources[0]}, [setup] {
            return std::make_unique<VolumeDeletion>(setup);
          }};
}

}  // namespace shoal::node
