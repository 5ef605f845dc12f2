// The plugins DefaultStorageClass and DefaultIngressClass. New objects that do not choose a class
// get the one that an annotation marks as the default.

#include "actors/api/writes/admission/plugins.hpp"
#include "actors/api/writes/obstacles/claim_rules.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

// Returns the name of the class that an annotation marks as the default, or an empty string. Of
// several, the newest is used.
std::string name_of_default(const objects::View& view, const schema::Kind& kind,
                            std::initializer_list<std::string_view> annotations) {
  std::string name;
  api::Time created;
  view.each(kind, "", [&](const objects::BoxPtr& box) {
    const auto& metadata = objects::metadata_of(kind, *box);
    const auto marks = [&](std::string_view annotation) {
      const auto* value = metadata.annotations.get(annotation);
      return value && *value == "true";
    };
    if (std::ranges::none_of(annotations, marks)) return true;
    if (name.empty() || metadata.creationTimestamp > created) {
      name = metadata.name;
      created = metadata.creationTimestamp;
    }
    return true;
  });
  return name;
}

}  // namespace

std::string default_storage_class(const objects::View& view) {
  return name_of_default(view, *find_kind("storage.k8s.io", "v1", "storageclasses"),
                         {"storageclass.kubernetes.io/is-default-class",
                          "storageclass.beta.kubernetes.io/is-default-class"});
}

Status set_ingress_class(AdmissionRequest& request) {
  if (!request.creates<networking::Ingress>()) return {};
  auto& ingress = request.object->as<networking::Ingress>();
  if (ingress.spec.ingressClassName ||
      ingress.metadata.annotations.contains("kubernetes.io/ingress.class"))
    return {};
  const auto name =
      name_of_default(request.view, *find_kind("networking.k8s.io", "v1", "ingressclasses"),
                      {"ingressclass.kubernetes.io/is-default-class"});
  if (!name.empty()) ingress.spec.ingressClassName = name;
  return {};
}

// An empty storageClassName is a choice, too: a claim for volumes without a class.
Status set_storage_class(AdmissionRequest& request) {
  if (!request.creates<core::PersistentVolumeClaim>()) return {};
  auto& claim = request.object->as<core::PersistentVolumeClaim>();
  if (!names_no_class(claim)) return {};
  const auto name = default_storage_class(request.view);
  if (!name.empty()) claim.spec.storageClassName = name;
  return {};
}

}  // namespace shoal::api
