#pragma once
// Lists how the process and CRI runtimes treat each field of a pod's spec, so that no field is
// silently ignored. The simulated runtime runs nothing and accepts every field. Pure.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/kinds/core/pod_runtime.hpp"
#include "schema/model/descriptor/box.hpp"

namespace shoal::core {
struct PodSpec;
struct SELinuxOptions;
}  // namespace shoal::core

namespace shoal {

enum class Support : uint8_t {
  applied,     // takes effect; so does everything below it
  parts,       // the fields below it have rows of their own
  documented,  // has no effect by design, as docs/compatibility.md says
  warned,      // has no effect, and the client gets a warning
  refused,     // the pod will not start, and the client gets a warning
};

struct PodField {
  std::string_view name;  // "PodSpec.hostAliases"
  Support support;
  // applied: the test that shows it, "Suite.name". documented: a quotation from the document.
  // warned and refused: the text of the warning.
  std::string_view by = {};
  // Values that request the default behaviour, separated by |.
  std::string_view harmless = {};
};

std::vector<PodField> pod_fields(PodRuntime runtime);
const PodField* find_pod_field(PodRuntime runtime, std::string_view name);

// Whether the options ask for a confinement that only SELinux gives. The types spc_t and
// unconfined_t ask for none. The levels s0 and s0:c0,c1 do not count either, because Kubernetes'
// conformance tests set them on every node.
bool needs_selinux(const core::SELinuxOptions& options);

// Returns a warning such as "spec.containers[0].tty: has no effect: …" for each such field that is
// set. `path` is that of the specification: "spec", "spec.template.spec".
void warn_of_pod_fields(PodRuntime runtime, const core::PodSpec& spec, const std::string& path,
                        std::vector<std::string>& warnings);

// Calls `visit` with the spec and its path if `object` is a pod or has a pod template.
using PodSpecVisitor = std::function<void(const core::PodSpec&, const std::string& path)>;
void each_pod_spec(const schema::Box& object, const PodSpecVisitor& visit);

// Adds warnings about unsupported fields if `object` is a pod or has a pod template.
void warn_of_runtime(PodRuntime runtime, const schema::Box& object,
                     std::vector<std::string>& warnings);

}  // namespace shoal
