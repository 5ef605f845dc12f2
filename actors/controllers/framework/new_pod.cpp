#include "actors/controllers/framework/new_pod.hpp"

namespace shoal::controllers {
namespace {

constexpr size_t prefix_max = 58;  // with the suffix 63 characters, the maximum of a label value
constexpr size_t suffix_length = 5;

}  // namespace

core::Pod pod_from(const core::PodTemplateSpec& from, const std::string& namespace_,
                   meta::OwnerReference owner) {
  core::Pod pod;
  pod.metadata.namespace_ = namespace_;
  pod.metadata.labels = from.metadata.labels;
  pod.metadata.annotations = from.metadata.annotations;
  pod.metadata.finalizers = from.metadata.finalizers;
  pod.metadata.ownerReferences.push_back(std::move(owner));
  pod.spec = from.spec;
  return pod;
}

void generate_name(core::Pod& pod, std::string prefix, Random& random,
                   std::set<std::string>& taken) {
  const std::string base = prefix.substr(0, prefix_max);
  pod.metadata.generateName = std::move(prefix);
  do {
    pod.metadata.name = base + random.suffix(suffix_length);
  } while (!taken.insert(pod.metadata.name).second);
}

const Refused* refused_creation(const LastPlan& last) {
  for (const auto& refused : last.reasons) {
    const Code code = refused.status.code();
    if (refused.why.starts_with(create_pod_why) && code != Code::conflict &&
        code != Code::already_exists && code != Code::too_many_requests)
      return &refused;
  }
  return nullptr;
}

}  // namespace shoal::controllers
