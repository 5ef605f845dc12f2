#include "node/agent/static_pods/static_pods_actor.hpp"

#include <algorithm>
#include <filesystem>

#include "node/agent/static_pods/manifest.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::agent {
namespace {

namespace fs = std::filesystem;

ManifestFile read_manifest(const fs::path& path) {
  std::error_code error;
  if (!fs::is_regular_file(path, error)) return {Status(Code::invalid, "it is not a regular file")};
  std::string text = shim::read_file(path, manifest_bytes_max + 1);
  if (text.empty()) return {Status(Code::invalid, "it is empty or cannot be read")};
  if (text.size() > manifest_bytes_max) return {Status(Code::too_large, "it is larger than 1 MiB")};
  return {Status(), std::move(text)};
}

constexpr Duration scan_manifests_every = 1s;
constexpr Duration repeat_warnings_every = 60s;
constexpr size_t warning_bytes_max = 1000;

}  // namespace

Result<Manifests> read_manifests(const std::string& folder) {
  Manifests all;
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename(), type = at->path().extension();
    if (name.starts_with('.') || (type != ".yaml" && type != ".yml" && type != ".json")) continue;
    if (all.size() == manifests_max)
      return Status(Code::too_large,
                    "it has more than " + std::to_string(manifests_max) + " manifests");
    all.emplace(name, read_manifest(at->path()));
  }
  if (!error || error == std::errc::no_such_file_or_directory) return all;
  return Status(Code::unavailable, error.message());
}

Status StaticPodsActor::start() {
  if (pods().folder().empty())
    pods().mark_loaded({});
  else
    on(ScanManifests{});
  request_actors();
  return {};
}

void StaticPodsActor::on(const StaticPodsChanged&) {
  if (!pods().loaded()) return adopt();
  if (scanned_) keep_pods({});
  request_actors();
  keep_mirrors();
}

void StaticPodsActor::on(const PodStatusReport& m) {
  if (m.status)
    pods().set_status(m.uid, *m.status);
  else
    pods().erase(m.uid);
  m.reply.answer(Done{});
  (void)parts_->table->find_uid(m.uid).send(ReconcilePod{});
  on(StaticPodsChanged{});
}

void StaticPodsActor::on(const ScanManifests&) {
  setup().files->post("", "", [answer = reply_as(ManifestsScanned{}), folder = pods().folder()] {
    answer.answer(read_manifests(folder));
  });
}

void StaticPodsActor::on(const ManifestsScanned& m) {
  send_later(scan_manifests_every, ScanManifests{});
  if (m.status.ok())
    see_files(m.value);
  else
    warn("InvalidStaticPod", pods().folder() + ": " + m.status.message());
  on(StaticPodsChanged{});
}

void StaticPodsActor::see_files(const Manifests& manifests) {
  scanned_ = true;
  std::erase_if(files_, [&](const auto& file) { return !manifests.contains(file.first); });
  for (const auto& [name, read] : manifests) {
    File& file = files_[name];
    if (read.status.ok() && read.text != file.text) {
      auto pod = parse_static_pod(file.text = read.text, setup().node);
      file.error = pod.status();
      if (pod.ok()) file.pod = std::move(*pod);
    }
    if (const Status error = read.status.ok() ? file.error : read.status; !error.ok())
      warn("InvalidStaticPod", pods().folder() + "/" + name + ": " + error.message());
  }
}

void StaticPodsActor::adopt() {
  if (!scanned_ || adopting_) return;
  adopting_ = true;
  ask(setup().runtime.ref,
      runtime::ListSandboxes{reply_as(SandboxesListed{context().now()}, runtime_timeout)});
}

void StaticPodsActor::on(const SandboxesListed& m) {
  adopting_ = false;
  if (!m.status.ok()) return;
  keep_pods(m.value);
  pods().mark_loaded(m.value);
  request_actors();
}

// All versions of a pod have the same id, so a new one starts only when the old one is gone.
void StaticPodsActor::keep_pods(const std::vector<runtime::SandboxStatus>& found) {
  std::map<std::string, const core::Pod*> wanted;
  for (const auto& [name, file] : files_)
    if (file.pod && !wanted.emplace(PodName::of(*file.pod).id(), &*file.pod).second)
      warn("InvalidStaticPod", pods().folder() + "/" + name + ": another file defines this pod");
  const auto is_wanted = [&](const PodName& name) {
    return wanted.contains(name.id()) && wanted[name.id()]->metadata.uid == name.uid;
  };
  const auto add = [&](core::Pod pod, bool has_sandbox) {
    const auto stored = setup().view().get<core::Pod>(pod.metadata.namespace_, pod.metadata.name);
    if (!pods().loaded() && stored) resume_status(pod, *stored, has_sandbox);
    pods().add(std::move(pod));
  };
  std::set<std::string> taken;  // ids of pods that may not have an actor yet
  for (const auto& pod : pods().all()) {
    taken.insert(PodName::of(*pod).id());
    if (is_wanted(PodName::of(*pod)) || !pod->metadata.deletionTimestamp.is_zero()) continue;
    pods().terminate(pod->metadata.uid, api::Time::from_unix_ns(to_unix_ns(context().wall())));
    if (const auto actor = parts_->table->find_uid(pod->metadata.uid))
      (void)actor.send(ReconcilePod{});
  }
  for (const auto& sandbox : found) {
    const PodName name{sandbox.pod_namespace, sandbox.name, sandbox.uid};
    // Without an object, the actor removes the pod.
    if (is_static_uid(name.uid) && taken.insert(name.id()).second && is_wanted(name))
      add(*wanted[name.id()], true);
  }
  // The table does not show yet which ids belong to the sandboxes that were found.
  if (pods().loaded() && !parts_->table->static_pods_adopted()) return;
  for (const auto& [id, pod] : wanted)
    if (!taken.contains(id) && !parts_->table->find(id)) add(*pod, false);
}

// A request that is lost is repeated after the next scan.
void StaticPodsActor::request_actors() const {
  if (!pods().loaded()) return;
  const auto all = pods().all();
  const auto has_actor = [this](const StaticPods::PodPtr& pod) {
    return static_cast<bool>(parts_->table->find_uid(pod->metadata.uid));
  };
  if (!parts_->table->static_pods_adopted() || !std::ranges::all_of(all, has_actor))
    (void)parts_->agent.send(StartStaticPods{});
}

void StaticPodsActor::keep_mirrors() {
  const objects::View view = setup().view();
  const auto node = view.get<core::Node>("", setup().node);
  if (writes_ > 0 || !node || !parts_->table->adopted()) return;
  std::set<std::pair<std::string, std::string>> handled;
  const auto keep = [&](const core::Pod* pod, const meta::ObjectMeta& name) {
    if (!handled.emplace(name.namespace_, name.name).second) return;
    if (const Status status = write_mirror(pod, name, node->metadata, view); !status.ok())
      warn("FailedMirrorPod", name.namespace_ + "/" + name.name + ": " + status.message());
  };
  for (const auto& pod : pods().all())
    if (pod->metadata.deletionTimestamp.is_zero()) keep(pod.get(), pod->metadata);
  for (const auto& stored : view.by_index<core::Pod>("node", setup().node))
    if (stored && is_mirror_pod(*stored)) keep(nullptr, stored->metadata);
}

Status StaticPodsActor::write_mirror(const core::Pod* pod, const meta::ObjectMeta& name,
                                     const meta::ObjectMeta& node, const objects::View& view) {
  const auto stored = view.get<core::Pod>(name.namespace_, name.name);
  if (pod && stored && mirrors(*stored, *pod)) pods().set_mirror(name.uid, stored->metadata.uid);
  SHOAL_ASSIGN(const auto operation, plan_mirror(pod, stored.value.get(), node));
  if (!operation) return {};
  SHOAL_ASSIGN(auto write,
               setup().writer.plan(setup().node, *parts_->table->adopted(), view, *operation,
                                   context().wall(), context().random().seed()));
  if (!write) return {};
  ++writes_;
  setup().writer(std::move(*write),
                 reply_as(WriteEnded{name.namespace_ + "/" + name.name}, write_timeout));
  return {};
}

// A failed write is repeated after the next scan or relist.
void StaticPodsActor::on(const WriteEnded& m) {
  --writes_;
  if (node::has_changed(answer_in(m))) keep_mirrors();
  const Code code = m.status.code();
  if (code == Code::forbidden || code == Code::invalid || code == Code::not_found)
    warn("FailedMirrorPod", m.object + ": " + m.status.message());
}

void StaticPodsActor::warn(const char* reason, const std::string& message) {
  const MonoTime now = context().now();
  std::erase_if(warned_,
                [&](const auto& each) { return now - each.second > repeat_warnings_every; });
  const auto node = setup().view().get<core::Node>("", setup().node);
  const std::string text = json::repair_utf8(message.substr(0, warning_bytes_max));
  if (node && setup().record_event && warned_.emplace(text, now).second)
    setup().record_event("", setup().node, node->metadata.uid, {true, reason, text, {}});
}

}  // namespace shoal::agent
