#include "actors/controllers/endpoint_slice/slice_groups.hpp"

#include "actors/controllers/framework/slow_start.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {

using discovery::EndpointSlice;

void plan_slices(std::vector<SliceContent> wanted, const Slices& existing,
                 const meta::ObjectMeta& owner, std::string_view address_type,
                 const std::function<void(EndpointSlice&)>& set_metadata, objects::Plan& plan) {
  std::vector<const EndpointSlice*> slices;
  for (const auto& slice : existing) slices.push_back(slice.value.get());
  auto arranged = arrange(std::move(wanted), slices);
  // Each slice repeats the ports and the metadata. The written slices cause the next reconcile.
  size_t bytes = 0;
  // Endpoints are added before others are removed, so that the Service always has as many as
  // possible.
  for (auto& content : arranged.created) {
    if (bytes > created_at_once_max_bytes) return;
    EndpointSlice slice;
    slice.metadata.generateName = owner.name + "-";
    slice.metadata.namespace_ = owner.namespace_;
    set_metadata(slice);
    slice.addressType = address_type;
    const auto count = content.endpoints.size();
    slice.endpoints = std::move(content.endpoints);
    slice.ports = std::move(content.ports);
    bytes += footprint_of(EndpointSlice::descriptor(), &slice);
    plan.units.push_back(objects::unit_of(objects::create_of(std::move(slice)),
                                          "a slice of " + std::to_string(count) + " endpoints"));
  }
  for (size_t i = 0; i < slices.size(); ++i) {
    const std::string& name = slices[i]->metadata.name;
    if (!arranged.kept[i]) {
      plan.units.push_back(
          objects::unit_of(objects::remove_of(*slices[i]), "slice " + name + " is empty"));
      continue;
    }
    EndpointSlice next = *slices[i];
    set_metadata(next);
    next.endpoints = std::move(arranged.kept[i]->endpoints);
    next.ports = std::move(arranged.kept[i]->ports);
    if (next == *slices[i]) continue;
    if (bytes > created_at_once_max_bytes) return;
    bytes += footprint_of(EndpointSlice::descriptor(), &next);
    plan.units.push_back(
        objects::unit_of(objects::update_of(std::move(next)), "endpoints of slice " + name));
  }
}

}  // namespace shoal::controllers
