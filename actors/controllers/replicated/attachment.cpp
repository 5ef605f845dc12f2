#include "actors/controllers/replicated/attachment.hpp"

#include "storage/planted/marks.hpp"

namespace shoal::replicated {
namespace {

NodeDecision end_epoch(ReplicatedVolumeStatus status, const std::string& failure) {
  if (!failure.empty()) status.problem = failure;
  status.writer.phase = phase::fencing;
  status.writer.stopped = true;
  return {NodeStep::report, status};
}

NodeDecision while_assigned(ReplicatedVolumeStatus status,
                            const std::optional<Attachment>& attachment,
                            const std::string& failure) {
  if (!attachment)
    return failure.empty() ? NodeDecision{NodeStep::connect} : end_epoch(status, failure);
  status.writer.phase = phase::connected;
  status.writer.client = attachment->client;
  return {NodeStep::report, status};
}

NodeDecision while_connected(const ReplicatedVolumeStatus& status, const Attachment& attachment,
                             const std::string& failure) {
  if (attachment.mounted_bytes < status.reservedBytes && failure.empty()) return {NodeStep::mount};
  mark(planted::Mark::mount_failed, attachment.mounted_bytes == 0);
  if (attachment.mounted_bytes == 0) return {NodeStep::discard};
  ReplicatedVolumeStatus next = status;
  next.writer.phase = phase::mounted;
  next.fileSystemBytes = attachment.mounted_bytes;
  next.usedPercent = attachment.used_percent;
  next.stalled = attachment.stalled;
  next.problem = failure;
  return {next == status ? NodeStep::none : NodeStep::report, next};
}

}  // namespace

std::string handle_of(const core::PersistentVolume& volume) {
  const auto& source = volume.spec.csi;
  return source && source->driver == driver_name ? source->volumeHandle : "";
}

NodeDecision decide_on_node(const std::string& node, const ReplicatedVolume* volume,
                            const std::optional<Attachment>& attachment,
                            const std::string& failure) {
  const VolumeWriter writer = volume ? volume->status.writer : VolumeWriter();
  if (writer.node != node || writer.phase == phase::fencing) {
    mark(planted::Mark::fenced_node_still_mounts, attachment && attachment->mounted_bytes > 0);
    return {attachment ? NodeStep::discard : NodeStep::none};
  }
  mark(planted::Mark::client_of_writer_lost, attachment && attachment->client.empty());
  if (attachment && (attachment->uid != volume->metadata.uid || attachment->epoch != writer.epoch ||
                     attachment->client.empty()))
    return {NodeStep::discard};
  if (writer.phase == phase::assigned) return while_assigned(volume->status, attachment, failure);
  // Writes of a dead client can still be under way, so its successor needs a new epoch.
  if (!attachment) return end_epoch(volume->status, failure);
  if (attachment->client != writer.client) return {NodeStep::discard};
  if (writer.phase == phase::releasing) return {NodeStep::release};
  return while_connected(volume->status, *attachment, failure);
}

ReplicatedVolumeStatus after_fence(ReplicatedVolumeStatus status) {
  const int64_t epoch = status.writer.epoch + 1;
  status.stalled = false;
  status.writer = {};
  status.writer.epoch = epoch;
  return status;
}

}  // namespace shoal::replicated
