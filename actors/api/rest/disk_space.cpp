#include "actors/api/rest/disk_space.hpp"

#include "schema/kinds/kinds.hpp"
#include "storage/disk_pressure/disk_pressure.hpp"
#include "storage/objects/key.hpp"

namespace shoal::api {
namespace {

std::string most_objects(const objects::View& view) {
  std::string plural;
  size_t most = 0;
  for (const auto& kind : kinds()) {
    if (!is_stored(kind)) continue;
    const auto count = view.snapshot().count(objects::prefix_of(kind, ""));
    if (count > most) {
      most = count;
      plural = kind.plural;
    }
  }
  return most == 0 ? "" : " Most objects are " + plural + " (" + std::to_string(most) + ").";
}

}  // namespace

bool needs_disk_space(const Call& call) {
  if (call.subresource || !call.kind || call.kind->plural == "leases") return false;
  switch (call.target.verb) {
    case Verb::create:
      return true;
    case Verb::update:
    case Verb::patch:
      return call.body.size() > small_update_bytes;
    default:
      return false;
  }
}

Status check_disk_space(const Call& call, const std::string& shortage, const objects::View& view) {
  if (shortage.empty() || !needs_disk_space(call)) return {};
  StatusDetails details;
  details.retry_after_s = disk_full_retry_s;
  return {Code::too_many_requests, disk_pressure::refusal(shortage) + most_objects(view), details};
}

}  // namespace shoal::api
