#include "node/runtime/cri/pulls.hpp"

#include <filesystem>

#include "actors/runtime/tasks/task_group.hpp"
#include "node/runtime/cri/images.hpp"
#include "node/runtime/cri/messages/image_names.hpp"

namespace shoal::runtime::cri {
namespace {

// A pull waits for the downloads of other namespaces for this fraction of its time.
constexpr int patience_divisor = 20;

// containerd continues the unfinished download of any other pull, whatever that has written.
bool may_be_spoiled(const Status& failure) {
  return std::ranges::any_of(
      std::array{"failed commit", "resume write", "failed to copy"},
      [&](const char* text) { return failure.message().find(text) != std::string::npos; });
}

Status pull_into_cri(const CtrPull& pull, const std::shared_ptr<shim::Fd>& archive,
                     const CtrCall& call) {
  Status status;
  if (archive)
    status = run_ctr(call, {"images", "import", "--no-unpack", "-"}, {.input = archive->get()});
  // After an import, this downloads nothing, but it labels the blobs with their source.
  if (status.ok()) status = ctr_pull(call, pull);
  SHOAL_TRY(await_cri(call, pull.name));  // a failed pull can leave an image, too
  return status;
}

}  // namespace

Task<Result<Image>> Pulls::run(Attempt attempt) {
  ImageRequest recorded = attempt.request;
  if (attempt.login != RegistryLogin() && has_ctr()) {
    SHOAL_CO_ASSIGN(const oci::Name name, co_await images_.full_name(recorded.image));
    recorded.image = name.text();
  }
  co_return co_await access_.record(recorded, attempt.login, download_and_verify(attempt));
}

Task<Result<Image>> Pulls::download_and_verify(Attempt attempt) {
  SHOAL_CO_ASSIGN(Image image, co_await download(attempt));
  if (has_ctr() && access_.records().is_guarded()) {
    const auto kept = unverified_.insert(image.id);
    const AtEnd end{[this, kept] { unverified_.erase(kept); }};
    SHOAL_CO_TRY(co_await verify(attempt, image.id));
    SHOAL_CO_TRY(co_await images_.find(image.id));  // counts as a use
  }
  image.pulled = true;
  co_return std::move(image);
}

Task<Result<Image>> Pulls::download(Attempt attempt) {
  const auto own = downloads_.insert(downloads_.end(), Download{attempt.request.pod_namespace});
  const AtEnd end{[this, own] { downloads_.erase(own); }};
  for (Download& other : downloads_)
    if (other.namespace_ != own->namespace_) other.has_rival = own->has_rival = true;
  std::optional<Result<Image>> shared;
  Archive archive;
  {
    Completion<bool> decided(client_.loop());
    const auto decide = decided.callback();
    TaskGroup race(client_.loop());
    race.start(download_shared(attempt), [&](Result<Image> image) {
      shared.emplace(std::move(image));
      decide(true);
    });
    race.start(download_if_slow(attempt, *own), [&](Result<Archive> isolated) {
      if (!isolated.ok()) return;
      archive = *isolated;
      decide(true);
    });
    co_await decided;
  }
  if (shared) {
    if (!has_ctr() || !may_be_spoiled(shared->status())) co_return *shared;
    const auto isolated = co_await download_isolated(attempt);
    if (!isolated.ok()) co_return *shared;
    archive = *isolated;
  }
  SHOAL_CO_ASSIGN(const IsolatedPull plan, co_await plan_isolated(attempt));
  if (attempt.login == RegistryLogin()) co_return co_await download_by_ctr(plan.pull, archive);
  co_return co_await access_.without_labels(download_by_ctr(plan.pull, archive));
}

Task<Result<Image>> Pulls::download_shared(Attempt attempt) {
  const std::string& name = attempt.request.image;
  if (attempt.files) {
    const CtrPull pull{name, attempt.login, *attempt.files, options_.registries_dir};
    co_return co_await download_by_ctr(pull, nullptr);
  }
  const auto request = pull_request(name, attempt.login);
  SHOAL_CO_ASSIGN(const auto pulled,
                  co_await client_.call(method::pull_image, request, options_.pull_timeout));
  co_return co_await images_.find(pulled.id);
}

Task<Result<Image>> Pulls::download_by_ctr(CtrPull pull, Archive archive) {
  SHOAL_CO_TRY(co_await access_.guard());
  const Images::CtrJob job = std::bind_front(pull_into_cri, pull, archive);
  SHOAL_CO_ASSIGN(const StoredImage stored,
                  co_await images_.with_ctr("image-pulls", pull.name, job));
  // A registry can serve a manifest that names the configuration of a pushed image.
  if (is_hidden(stored, stored.image.id))
    co_return Status(Code::invalid, "the registry has named an image that was pushed");
  co_return stored.image;
}

Task<Result<Pulls::Archive>> Pulls::download_if_slow(Attempt attempt, const Download& download) {
  do co_await pause_for(client_.loop(), options_.pull_timeout / patience_divisor);
  while (!download.has_rival || !has_ctr());
  co_return co_await download_isolated(attempt);
}

Task<Result<Pulls::Archive>> Pulls::download_isolated(Attempt attempt) {
  SHOAL_CO_ASSIGN(const IsolatedPull plan, co_await plan_isolated(attempt));
  const auto archive = std::make_shared<Archive>();
  const Images::CtrJob job = [plan, archive](const CtrCall& call) -> Status {
    SHOAL_ASSIGN(*archive, pull_to_archive(call, plan));
    return {};
  };
  SHOAL_CO_TRY(co_await images_.run_job("isolated-pulls", job));
  co_return *archive;
}

Task<Result<IsolatedPull>> Pulls::plan_isolated(Attempt attempt) {
  SHOAL_CO_ASSIGN(const oci::Name name, co_await images_.full_name(attempt.request.image));
  SHOAL_CO_ASSIGN(const auto status, co_await client_.status(true));
  SHOAL_CO_ASSIGN(const auto disks, co_await client_.call(method::image_disks));
  const auto root = std::filesystem::path(read_image_folder(disks)).parent_path();
  if (!root.is_absolute())
    co_return Status(Code::internal, "containerd does not report the folder of its images");
  IsolatedPull plan{{name.text(), attempt.login, {}, options_.registries_dir},
                    root / "shoal-pulls"};
  if (attempt.files) {
    plan.pull.files = *attempt.files;
  } else {
    plan.pull.files.hosts = read_mirrors(status, name.registry);
    plan.pull.hosts_dir = read_hosts_folder(status);
  }
  co_return std::move(plan);
}

Task<Status> Pulls::verify(Attempt attempt, std::string id) {
  SHOAL_CO_ASSIGN(const oci::Name name, co_await images_.full_name(attempt.request.image));
  SHOAL_CO_ASSIGN(const ImageParts parts, co_await parts_of(id));
  SHOAL_CO_ASSIGN(const Provenance known, co_await provenance_for(attempt, name, id));
  if (known.usable.contains(id)) co_return Status();
  const auto content = std::make_shared<std::string>();
  const Images::CtrJob list = [content](const CtrCall& call) -> Status {
    SHOAL_ASSIGN(*content, ctr_output(call, {"content", "ls"}));
    return {};
  };
  SHOAL_CO_TRY(co_await images_.run_job("image-lists", list));
  if (!known.needs_proof(parts, name, *content)) co_return Status();
  SHOAL_CO_ASSIGN(const IsolatedPull plan, co_await plan_isolated(attempt));
  const Images::CtrJob prove = [plan, parts](const CtrCall& call) {
    return prove_delivery(call, plan, parts);
  };
  const Status proof = co_await images_.run_job("isolated-pulls", prove);
  if (proof.ok()) co_return proof;
  co_return Status(Code::invalid,
                   "the image may share content with a private one on this node, so its registry "
                   "must deliver all of it, and has not: " +
                       proof.message());
}

Task<Result<ImageParts>> Pulls::parts_of(std::string id) {
  if (const auto known = parts_.find(id); known != parts_.end()) co_return known->second;
  v1::ImageQuery query = image_query(id);
  query.verbose = true;
  SHOAL_CO_ASSIGN(const auto response, co_await client_.call(method::image_status, query));
  const auto layers = read_diff_ids(response);
  if (!layers) co_return Status(Code::invalid, "the layers of the image lack SHA-256 digests");
  parts_[id] = {id, *layers};
  co_return parts_[id];
}

// The pulls that are unfinished are read first, because each one has its image when it finishes.
Task<Result<Provenance>> Pulls::provenance_for(Attempt attempt, oci::Name name, std::string id) {
  const PullRecords& records = access_.records();
  const Proofs proofs = access_.proofs_for(attempt.request, attempt.login);
  Provenance known{.login_registries = records.login_registries(),
                   .labels_are_reliable = records.labels_are_reliable(name, proofs)};
  SHOAL_CO_ASSIGN(const auto listed, co_await client_.call(method::list_images));
  const std::vector<StoredImage> present = read_images(listed);
  std::map<std::string, ImageParts> kept;
  for (const StoredImage& each : present) {
    const auto parts = co_await parts_of(each.image.id);
    if (parts.status().code() == Code::invalid) continue;  // it is gone, or no pod can use it
    SHOAL_CO_TRY(parts.status());
    kept[each.image.id] = *parts;
    const bool is_usable = !is_hidden(each, "") && records.allows(each, proofs);
    if (is_usable || each.image.id != id || records.has_owner(id)) known.add(*parts, is_usable);
  }
  parts_ = std::move(kept);
  co_return std::move(known);
}

}  // namespace shoal::runtime::cri
