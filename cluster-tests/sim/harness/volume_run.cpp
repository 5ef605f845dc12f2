#include "cluster-tests/sim/harness/volume_run.hpp"

#include <fmt/format.h>

#include "actors/controllers/replicated/writer.hpp"
#include "cluster-tests/sim/harness/api_wire.hpp"
#include "cluster-tests/sim/harness/sim_exchange.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/model/walk/json_encode.hpp"
#include "storage/planted/marks.hpp"

namespace shoal::sim {
namespace {

using replicated::NodeStep;
using replicated::ReplicatedVolume;

constexpr const char* pool_id = "00000000-0000-0000-0000-000000000001";
constexpr const char* database_set = R"({"metadata":{"name":"db"},"spec":{
  "selector":{"matchLabels":{"app":"db"}},
  "template":{"metadata":{"labels":{"app":"db"}},
    "spec":{"containers":[{"name":"db","image":"db","command":["sleep","100000"]}]}},
  "volumeClaimTemplates":[{"metadata":{"name":"data"},"spec":{"storageClassName":"replicated",
    "accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}}}}]}})";

}  // namespace

VolumeRun::VolumeRun(uint64_t seed, bool blocks) : sim_(seed, 3, 1, seed % 2), blocks_(blocks) {
  sim_.start();
  administrator_.register_members();
  const std::string pools = "/apis/shoal.dev/v1alpha1/storagepools";
  const std::string pool =
      fmt::format(R"({{"metadata":{{"name":"replicated"}},"spec":{{"id":"{0}","fileBytes":{1}}},)"
                  R"("status":{{"id":"{0}","capacityBytes":{1}}}}})",
                  pool_id, int64_t(1) << 32);
  send_until_done(sim_, plain_request("POST", pools, pool));
  send_until_done(sim_, plain_request("PATCH", pools + "/replicated/status", pool));
  send_until_done(
      sim_, plain_request("POST", "/apis/apps/v1/namespaces/default/statefulsets", database_set));
  tick();
}

void VolumeRun::run_with_faults(const std::vector<Fault>& plan) {
  is_unsteady_ = true;
  faults_.schedule(plan);
  sim_.run_for(60s);
  faults_.end_all();
  is_unsteady_ = false;
  sim_.run_for(20s);
}

SimNode* VolumeRun::await_writer(Duration limit) {
  for (Duration waited{}; !writer() && waited < limit; waited += 100ms) sim_.run_for(100ms);
  return writer();
}

SimNode* VolumeRun::writer() {
  const auto view = sim_.newest_view();
  const auto pod = view ? view->get<core::Pod>("default", "db-0") : objects::Typed<core::Pod>();
  if (!pod) return nullptr;
  for (const auto& volume : view->list<ReplicatedVolume>(""))
    for (size_t i = 0; i < sim_.size(); ++i)
      if (const auto& it = volume->status.writer;
          it.phase == replicated::phase::mounted && it.pods == std::vector{pod->metadata.uid} &&
          sim_.node(i).name() == pod->spec.nodeName && sim_.node(i).up() && attached_[i] &&
          attached_[i]->client == it.client && !blocked_.contains(it.client))
        return &sim_.node(i);
  return nullptr;
}

bool VolumeRun::mishap(uint64_t one_in) {
  return is_unsteady_ && sim_.random().below(one_in) == 0;
}

void VolumeRun::send(SimNode& from, http::Request request) {
  if (SimNode* to = from.serves() ? &from : any_node(sim_, sim_.random()))
    send_request(sim_, *to, std::move(request), [](const http::Response&) {});
}

void VolumeRun::report(SimNode& from, ReplicatedVolume volume,
                       replicated::ReplicatedVolumeStatus status) {
  volume.status = std::move(status);
  json::Writer out;
  schema::encode_json(ReplicatedVolume::descriptor(), &volume, out);
  const auto path = "/apis/shoal.dev/v1alpha1/replicatedvolumes/" + volume.metadata.name;
  send(from, plain_request("PUT", path + "/status", out.take()));
}

void VolumeRun::step_images(SimNode& node, const ReplicatedVolume& volume) {
  auto status = volume.status;
  if (status.reservedBytes > 0) status.pool = pool_id;
  if (status.writer.phase == replicated::phase::fencing) {
    if (blocks_) blocked_.insert(status.writer.client);
    status = replicated::after_fence(status);
  }
  if (!(status == volume.status)) report(node, volume, status);
}

void VolumeRun::step_mounts(SimNode& node, const ReplicatedVolume* volume,
                            std::optional<replicated::Attachment>& attached) {
  const auto [step, status] =
      replicated::decide_on_node(node.name(), volume, attached, mishap(20) ? "it has failed" : "");
  if (step == NodeStep::report) report(node, *volume, status);
  if (step == NodeStep::release || step == NodeStep::discard) attached.reset();
  if (step == NodeStep::connect)
    attached = {volume->metadata.uid, volume->status.writer.epoch,
                fmt::format("10.0.0.1:0/{}", ++clients_)};
  if (step == NodeStep::mount && !blocked_.contains(attached->client)) {
    attached->mounted_bytes = volume->status.reservedBytes;
    last_mounted_ = attached->client;
    ++mounts;
  }
}

void VolumeRun::step_client(replicated::Attachment& attached) {
  if (mishap(100)) attached.client.clear();
  if (attached.client.empty() || attached.mounted_bytes == 0) return;
  sim_.loop().after(1ms * sim_.random().below(5000), [this, client = attached.client] {
    mark(planted::Mark::late_write_blocked, blocked_.contains(client) && client != last_mounted_);
    late_writes += !blocked_.contains(client) && client != last_mounted_;
  });
}

// Each node decides from its own state, however old that is.
void VolumeRun::tick() {
  sim_.loop().after(100ms, [this] { tick(); });
  for (size_t i = 0; i < sim_.size(); ++i) {
    SimNode& node = sim_.node(i);
    if (node.paused()) continue;
    if (attached_[i]) step_client(*attached_[i]);
    if (!node.up() || mishap(2)) continue;
    const objects::View view(node.store().snapshot(), std::make_shared<objects::Cache>());
    if (const auto own = view.get<core::Node>("", node.name());
        own && !own->metadata.labels.contains(replicated::writer_label))
      send(node, plain_request("PATCH", "/api/v1/nodes/" + node.name(),
                               fmt::format(R"({{"metadata":{{"labels":{{"{}":"true"}}}}}})",
                                           replicated::writer_label)));
    const auto volumes = view.list<ReplicatedVolume>("");
    step_mounts(node, volumes.empty() ? nullptr : &*volumes[0], attached_[i]);
    if (node.serves() && !volumes.empty()) step_images(node, *volumes[0]);
    if (mishap(100))
      send(node, plain_request("DELETE", "/api/v1/namespaces/default/pods/db-0",
                               R"({"gracePeriodSeconds":0})"));
  }
}

}  // namespace shoal::sim
