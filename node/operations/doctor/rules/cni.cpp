#include "node/operations/doctor/rules/cni.hpp"

namespace shoal::doctor {

CniPlan plan_cni(const std::string& folder, const std::map<std::string, std::string>& files,
                 const std::string& pod_range) {
  using enum Finding::Level;
  for (const auto& [name, content] : files) {
    const bool is_network =
        name.ends_with(".conf") || name.ends_with(".conflist") || name.ends_with(".json");
    if (!is_network || name == cni_link_name || name >= cni_own_name) continue;
    const auto mentions = [&text = content](const std::string& word) {
      return text.find(word) != text.npos;
    };
    const std::string path = folder + "/" + name;
    if (mentions("\"shoal\"") || mentions(cni_own_name) ||
        (!pod_range.empty() && mentions('"' + pod_range + '"')))
      return {false, {{"cni", note, path + " builds on the network of shoal, and connects pods"}}};
    if (name < cni_link_name)
      return {true,
              {{"cni", error, path + " of another program would connect pods to the wrong network",
                "move it out of " + folder}}};
    return {true, {{"cni", note, path + " of another program is not used for pods"}}};
  }
  return {true, {{"cni", ok, folder + " has no network of another program"}}};
}

}  // namespace shoal::doctor
