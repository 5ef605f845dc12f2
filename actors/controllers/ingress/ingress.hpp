#pragma once
// Writes the addresses of the ready ingress nodes into the status of each Ingress, and reports the
// parts of an Ingress that have no effect or are closed. Does nothing if no node serves Ingresses.
// Pure.

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/networking/networking.hpp"

namespace shoal::controllers {

struct IngressController {
  static constexpr std::string_view name = "ingress";
  using Primary = networking::Ingress;
  struct Observed {
    objects::Typed<networking::Ingress> ingress;  // null unless shoal serves it
    std::vector<std::string> addresses;
    std::vector<std::string> problems, closed;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
