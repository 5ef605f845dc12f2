#pragma once
// Decides when the image of a volume is created, copied or deleted, and when its writer is fenced.
// Several nodes may carry out the same step at the same time. Pure.

#include <map>

#include "node/replicated/messages/steps.hpp"
#include "schema/kinds/replicated/replicated.hpp"

namespace shoal::replicated {

enum class ImageWork : uint8_t {
  none,
  fence,
  create,
  copy,
  remove,
  forget,  // let a deleted volume go that has no image in this pool
};

struct ImageInput {
  const ReplicatedVolume& volume;
  std::string pool_id;
  bool is_read_by_copy = false;      // an unfinished copy has this volume as its source
  bool source_is_releasing = false;  // the writer of this volume's source is flushing it
  bool is_host = false;              // this node works for the whole pool; see pool_host()
  bool has_monitor = false;          // this node may help with fences
  StepStatus step;
  std::map<ImageWork, int> busy;  // the steps that this node runs for other volumes
  MonoTime now;
};

// A result counts only for the purpose for which its step was started.
struct ImagePurpose {
  ImageWork work = ImageWork::none;
  std::string pool_id;
  int64_t epoch = 0;   // of the volume's writer
  std::string client;  // likewise
  bool operator==(const ImagePurpose&) const = default;
};

struct ImageMemory {
  ImagePurpose purpose;  // if its work is `none`, the node need not remember the volume
  MonoTime since;        // when this node first saw the purpose
  bool is_done = false;  // the work is done, and must be recorded until the volume shows that
  std::string key;       // of the volume's next writer, once a fence or a creation is done
};

struct ImageDecision {
  ImageMemory memory;
  bool has_new_purpose = false;  // the running step and its backoff no longer count
  std::optional<PlannedStep> step;
  std::optional<std::string> problem;  // a new value for the status of the volume
  std::optional<MonoTime> wake_at;
};

ImageDecision decide_image(const ImageInput& input, ImageMemory memory);

// Whether the image, with all data of the volume, may be deleted.
bool may_delete_image(const ImageInput& input);

}  // namespace shoal::replicated
