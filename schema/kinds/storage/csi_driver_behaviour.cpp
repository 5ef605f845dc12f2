#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/storage/storage.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal {
namespace {

// As in Kubernetes, the generation is missing until the spec changes for the first time.
void count_change(schema::Box& next, const schema::Box& old) {
  auto& driver = next.as<storage::CSIDriver>();
  if (!(driver.spec == old.as<storage::CSIDriver>().spec)) ++driver.metadata.generation;
}

void warn_of_driver(const schema::Box& object, std::vector<std::string>& warnings) {
  const auto& spec = object.as<storage::CSIDriver>().spec;
  if (!spec.tokenRequests.empty() && !spec.serviceAccountTokenInSecrets)
    warnings.emplace_back(
        "spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true "
        "to prevent possible logging of tokens in volume attributes");
}

void warn_of_changed_driver(const schema::Box& next, const schema::Box& old,
                            std::vector<std::string>& warnings) {
  if (next.as<storage::CSIDriver>().spec.tokenRequests !=
      old.as<storage::CSIDriver>().spec.tokenRequests)
    warn_of_driver(next, warnings);
}

// Like Kubernetes, this reports the field with a name that it does not have.
void validate_driver_update(const schema::Box& next, const schema::Box& old,
                            std::vector<Cause>& errors) {
  const auto& needed = next.as<storage::CSIDriver>().spec.attachRequired;
  if (needed != old.as<storage::CSIDriver>().spec.attachRequired)
    errors.push_back(schema::invalid(
        "spec.attachedRequired", needed.value_or(true) ? "true" : "false", "field is immutable"));
}

}  // namespace

const Behaviour storage::CSIDriver::behaviour{.prepare_update = count_change,
                                              .validate_update = validate_driver_update,
                                              .warn = warn_of_driver,
                                              .warn_of_update = warn_of_changed_driver};

}  // namespace shoal
