#include "node/runtime/images/rules/versions.hpp"

#include <map>
#include <set>

#include "schema/codec/oci/digest.hpp"
#include "schema/kinds/apps/daemon_set.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/core/pod_checks.hpp"
#include "schema/kinds/images/image_lookup.hpp"
#include "schema/kinds/kinds.hpp"

namespace shoal::images {
namespace {

void add_digests(std::string_view text, std::set<std::string>& digests) {
  constexpr size_t digest_bytes = oci::digest_prefix.size() + 64;
  for (size_t at = text.find("@sha256:"); at != text.npos; at = text.find("@sha256:", at + 1))
    digests.emplace(text.substr(at + 1, digest_bytes));
}

struct PodHolder {
  std::string_view group, plural, spec;
};
constexpr PodHolder pod_holders[] = {{"", "pods", ".spec"},
                                     {"", "podtemplates", ".template.spec"},
                                     {"", "replicationcontrollers", ".spec.template.spec"},
                                     {"apps", "daemonsets", ".spec.template.spec"},
                                     {"apps", "deployments", ".spec.template.spec"},
                                     {"apps", "replicasets", ".spec.template.spec"},
                                     {"apps", "statefulsets", ".spec.template.spec"},
                                     {"batch", "cronjobs", ".spec.jobTemplate.spec.template.spec"},
                                     {"batch", "jobs", ".spec.template.spec"}};
constexpr std::string_view image_fields[] = {".containers.image", ".initContainers.image",
                                             ".ephemeralContainers.image",
                                             ".volumes.image.reference"};

// An empty namespace stands for all. Old revisions count, so that a rollback finds its image.
std::set<std::string> named_digests(const objects::View& view, std::string_view namespace_) {
  std::set<std::string> digests;
  for (const PodHolder& holder : pod_holders)
    view.each(*find_kind(holder.group, "v1", holder.plural), namespace_,
              [&](const objects::BoxPtr& object) {
                for (const std::string_view field : image_fields)
                  add_digests(text_at(*object, std::string(holder.spec).append(field)), digests);
                return true;
              });
  for (const auto& revision : view.list<apps::ControllerRevision>(namespace_))
    add_digests(revision->data.text(), digests);
  return digests;
}

std::set<std::string> image_names(const core::PodSpec& spec) {
  std::set<std::string> names;
  for (const auto* list : {&spec.initContainers, &spec.containers})
    for (const auto& container : *list) names.insert(container.image);
  for (const auto& container : spec.ephemeralContainers) names.insert(container.image);
  for (const auto& volume : spec.volumes)
    if (volume.image) names.insert(volume.image->reference);
  return names;
}

}  // namespace

Version find_pushed(const objects::View& view, const std::string& namespace_,
                    const oci::Name& asked) {
  const auto list = [&](const std::string& owner) { return view.list<PushedImage>(owner); };
  return find_version<Version>(list, namespace_, asked);
}

bool uses_blob(const objects::View& view, const std::vector<std::string>& nodes,
               const std::string& owner, const oci::Blob& blob) {
  const auto is_wanted = [&](const ImageBlob& each) {
    return each.digest == blob.digest && uint64_t(each.size) == blob.size;
  };
  std::set<std::pair<std::string, std::string>> used;
  for (const std::string& node : nodes)
    for (const auto& pod : view.by_index<core::Pod>("node", node))
      // A node creates its mirror pods itself, with any image.
      if (pod &&
          (owner == shared_namespace || !pod->metadata.annotations.contains(mirror_annotation)))
        for (const std::string& image : image_names(pod->spec))
          used.emplace(pod->metadata.namespace_, image);
  return std::ranges::any_of(used, [&](const auto& use) {
    const auto name = oci::parse_name(use.second);
    const Version version = name.ok() ? find_pushed(view, use.first, *name) : Version();
    return version && version->metadata.namespace_ == owner &&
           std::ranges::any_of(version->spec.blobs, is_wanted);
  });
}

std::vector<Version> unused_versions(const objects::View& view, const std::vector<Version>& all) {
  std::map<std::pair<std::string, std::string>, const PushedImage*> tagged;
  for (const Version& version : all) {
    const PushedImage*& best = tagged[{version->metadata.namespace_, version->spec.image}];
    if (!best || precedence(*version) > precedence(*best)) best = &*version;
  }
  std::vector<Version> unused;
  std::map<std::string, std::set<std::string>> named;
  for (const Version& version : all) {
    const std::string& namespace_ = version->metadata.namespace_;
    const PushedImage& best = *tagged.at({namespace_, version->spec.image});
    // A version with a higher sequence is still being copied.
    if (&best == &*version || version->spec.sequence > best.spec.sequence) continue;
    if (!named.contains(namespace_))
      named[namespace_] = named_digests(view, namespace_ == shared_namespace ? "" : namespace_);
    if (!named[namespace_].contains(version->spec.digest)) unused.push_back(version);
  }
  return unused;
}

}  // namespace shoal::images
