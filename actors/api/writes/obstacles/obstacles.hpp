#pragma once
// Finds what keeps a valid object from working in this cluster. The admission plugin Obstacles
// warns of it, and `shoal why` repeats it. Pure.

#include <string>
#include <vector>

#include "schema/kinds/apiextensions/custom.hpp"
#include "schema/kinds/common/obstacle.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/service.hpp"
#include "storage/objects/view.hpp"

namespace shoal::networking {
struct Ingress;
}

namespace shoal::api {

struct Findings {
  std::vector<Obstacle> obstacles;
  std::vector<std::string> notes;  // about fields that have no effect, or that may not work
};

// If the class does not exist, the annotations are judged as if shoal served it.
Findings examine_ingress(const objects::View& view, const networking::Ingress& ingress);
Findings examine_gateway(const objects::View& view, const custom::CustomResource& gateway);
Findings examine_service(const objects::View& view, const core::Service& service);
// For a claim that is not bound. `default_class` may be empty. If the class does not exist, the
// rest of the claim is judged as if it had the default class.
Findings examine_claim(const objects::View& view, const core::PersistentVolumeClaim& claim,
                       const std::string& default_class);
Findings examine_volume(const objects::View& view, const core::PersistentVolume& volume);
// Adds a note if no CSIDriver has this name. It is no obstacle, because that object is optional.
void note_unknown_driver(const objects::View& view, const std::string& field,
                         const std::string& driver, Findings& findings);

inline std::string annotation_field(std::string_view key) {
  return "metadata.annotations[" + std::string(key) + "]";
}

}  // namespace shoal::api
