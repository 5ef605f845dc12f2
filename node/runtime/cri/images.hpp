#pragma once
// Images finds, pulls, imports and removes images. Its tasks run on the client's loop.
//
// A pushed image has a name below pushed_registry in the runtime, never the one that pods use. Only
// load() returns such an image, so a pod cannot get it by that name or by its id.

#include "node/runtime/cri/client.hpp"
#include "node/runtime/cri/cri_runtime.hpp"
#include "node/runtime/cri/pods.hpp"
#include "node/runtime/cri/pulls.hpp"

namespace shoal::runtime::cri {

// A scope guard: calls a function when the enclosing task ends or is cancelled.
struct AtEnd {
  ~AtEnd() { call(); }
  std::function<void()> call;
};

class Images {
 public:
  Images(Client& client, Pods& pods, const CriOptions& options)
      : client_(client), pods_(pods), options_(options) {}

  // Returns not_found if the node does not have the image, if it is a pushed one, or if the pod
  // must first authenticate with the registry. Counts as a use of the image.
  Task<Result<Image>> find_for(ImageRequest request);
  // Returns the errors of EnsureImage.
  Task<Result<Image>> pull(ImageRequest request);

  // Returns the pushed image that replaces the one of this request.
  std::optional<PushedImage> pushed_for(const ImageRequest& request) const;
  // Returns not_found until the runtime has the complete image.
  Task<Result<Image>> find_loaded(PushedImage image);
  // Returns the errors of EnsureImage. Call it for one id at a time.
  Task<Result<Image>> load(PushedImage image);

  // Makes sure that the runtime needs no registry for its sandbox image. Calls must not overlap.
  Task<Status> provide_sandbox_image();

  // Removes unused images if their file system is fuller than the policy allows.
  Task<Status> collect_garbage(ImagePolicy policy);
  Task<Result<ImageList>> list();
  Task<> remove_leftovers() { return pulls_.remove_leftovers(); }

  // The following functions are for Pulls and ImageListing.
  using CtrJob = std::function<Status(const CtrCall&)>;
  Task<Result<Image>> find(std::string name);  // checks no login
  Task<Result<std::vector<StoredImage>>> stored() { return listing_.all(); }
  std::set<std::string> unfinished_pulls() const { return access_.records().unfinished_names(); }
  Task<Result<oci::Name>> full_name(std::string image);
  Task<Result<ContainerdSettings>> settings();  // empty for other runtimes
  // Makes a new image survive a loss of power; see sync_unpacked_images().
  Task<> sync();
  // Runs the job in the pool.
  Task<Status> run_job(std::string kind, CtrJob job);
  // Like run_job(), and returns the image that the job has created.
  Task<Result<StoredImage>> with_ctr(std::string kind, std::string name, CtrJob job);

 private:
  Task<Result<StoredImage>> inspect(std::string name);
  Task<Result<StoredImage>> import_pause(std::string name);
  Task<Result<std::string>> default_registry();
  Task<Result<Image>> pull_with(ImageRequest request, PullPlan plan);
  Task<Result<Image>> pull_by_cri(ImageRequest request);
  Task<Result<Image>> pull_without_logins(ImageRequest request);
  Task<Result<ImageDisk>> measure();

  Client& client_;
  Pods& pods_;
  const CriOptions& options_;
  ImageListing listing_{*this, client_};
  ImageAccess access_{client_, listing_, options_};
  Pulls pulls_{*this, access_, client_, options_};
  std::map<std::string, MonoTime> last_used_;
  std::set<std::string> loading_;  // ids of pushed images
  std::string default_registry_;
  // The settings are read once for each process of containerd, which loads them when it starts.
  ContainerdSettings settings_;
  std::optional<pid_t> settings_process_;
};

}  // namespace shoal::runtime::cri
