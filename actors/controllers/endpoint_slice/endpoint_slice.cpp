#include "actors/controllers/endpoint_slice/endpoint_slice.hpp"

#include "actors/controllers/endpoint_slice/service_pods.hpp"
#include "actors/controllers/endpoint_slice/slice_groups.hpp"
#include "actors/controllers/framework/ownership.hpp"

namespace shoal::controllers {
namespace {

using discovery::EndpointSlice;

// Sets the labels and the owner of a slice, and keeps its other metadata.
void set_metadata(const core::Service& service, EndpointSlice& slice) {
  auto& metadata = slice.metadata;
  api::StringMap<std::string> labels;
  for (const auto& [key, value] : service.metadata.labels)
    if (key != slice_names::headless) labels[key] = value;
  labels[slice_names::service_name] = service.metadata.name;
  labels[slice_names::managed_by] = slice_names::manager;
  if (service.spec.clusterIP == "None") labels[slice_names::headless] = "";
  metadata.labels = std::move(labels);
  if (metadata.ownerReferences.empty())
    metadata.ownerReferences.push_back(
        controller_reference(objects::View::kind_of<core::Service>(), service.metadata));
}

void enqueue_for_slice(const ObjectChange& seen, const objects::View&,
                       std::vector<ObjectName>& out) {
  for (const auto* box : {seen.before.get(), seen.after.get()}) {
    if (!box) continue;
    const auto& metadata = box->as<EndpointSlice>().metadata;
    const auto* service = metadata.labels.get(slice_names::service_name);
    const auto* manager = metadata.labels.get(slice_names::managed_by);
    if (service && manager && *manager == slice_names::manager)
      out.push_back({&objects::View::kind_of<core::Service>(), metadata.namespace_, *service});
  }
}

bool is_ours(const EndpointSlice& slice) {
  const auto* manager = slice.metadata.labels.get(slice_names::managed_by);
  return manager && *manager == slice_names::manager && slice.addressType == "IPv4" &&
         slice.metadata.deletionTimestamp.is_zero();
}

}  // namespace

std::vector<Watch> EndpointSliceController::watches() {
  auto all = service_watches();
  all.push_back(watch<EndpointSlice>(enqueue_for_slice));
  return all;
}

EndpointSliceController::Observed EndpointSliceController::observe(const objects::View& view,
                                                                   const ObjectName& object) {
  Observed observed;
  observed.backends = observe_service(view, object);
  if (!observed.backends.ours()) return observed;
  for (auto& slice : view.owned_by<EndpointSlice>(observed.backends.service->metadata)) {
    if (is_ours(*slice)) observed.slices.push_back(std::move(slice));
  }
  return observed;
}

objects::Plan EndpointSliceController::reconcile(const Observed& observed, const Inputs&) {
  if (!observed.backends.ours()) return {};
  const auto& service = *observed.backends.service;
  if (!service.metadata.deletionTimestamp.is_zero()) return {};
  objects::Plan plan;
  auto groups = wanted_groups(observed.backends);
  size_t left_out = observed.backends.pods.size();
  for (const auto& group : groups) left_out -= group.endpoints.size();
  if (left_out > 0)
    plan.reports.push_back({true, "LimitExceeded",
                            std::to_string(left_out) +
                                " pods get no endpoints, because the named ports of the pods "
                                "differ in too many ways. Give the Service fewer ports"});
  plan_slices(
      std::move(groups), observed.slices, service.metadata, "IPv4",
      [&](EndpointSlice& slice) { set_metadata(service, slice); }, plan);
  return plan;
}

}  // namespace shoal::controllers
