// Follows the owners of each pod in a namespace, and groups the pods into workloads.

#include "tools/chaos/runner/target_pods.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/runner/inventory.hpp"
#include "tools/chaos/workload/observations.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t owner_chain_max = 8;  // also ends a cycle of owners

// A pod, or one of its direct or indirect owners.
struct ChainLink {
  std::string kind;   // in lower case
  std::string group;  // empty for the core group
  std::string name;
  std::set<std::string> kind_words;  // all names by which kubectl knows its kind
  json::Value object;                // null if it no longer exists, or may not be read

  // Returns a name for kubectl, such as deployment/web.
  std::string text() const { return kind + (is_custom() ? "." + group : "") + "/" + name; }
  bool is_custom() const { return group.find('.') != group.npos; }
};

// Reads the owners of pods, each only once.
class OwnerChains {
 public:
  OwnerChains(const ReadObject& read, std::string namespace_name)
      : read_(read), namespace_(std::move(namespace_name)) {}

  // Returns the pod, its owner, the owner of that, and so on.
  Result<std::vector<ChainLink>> of(const json::Value& pod) {
    std::vector<ChainLink> chain{{.kind = "pod",
                                  .name = json::text_at(pod, {"metadata", "name"}),
                                  .kind_words = {"pod", "pods", "po"},
                                  .object = pod}};
    while (chain.size() < owner_chain_max) {
      const json::Value owner = main_owner(json::at(chain.back().object, "metadata"));
      if (!owner.is_object()) break;
      SHOAL_ASSIGN(chain.emplace_back(), link_to(owner));
    }
    return chain;
  }

 private:
  // Returns null if the object does not exist, or may not be read.
  Result<json::Value> get(const std::string& path) {
    if (cache_.contains(path)) return cache_[path];

    const auto object = read_(path);
    const Code code = object.status().code();
    if (!object.ok() && code != Code::not_found && code != Code::forbidden) return object;
    cache_[path] = object.ok() ? *object : json::Value();
    return cache_[path];
  }

  // `owner` is an owner reference. The API's discovery provides the resource of its kind.
  Result<ChainLink> link_to(const json::Value& owner) {
    const std::string version = json::text_at(owner, "apiVersion");
    const size_t slash = version.find('/');
    const std::string group = slash == version.npos ? "" : version.substr(0, slash);
    const std::string base = (group.empty() ? "/api/" : "/apis/") + version;
    ChainLink link{.kind = to_lower(json::text_at(owner, "kind")),
                   .group = group,
                   .name = json::text_at(owner, "name")};

    std::vector<std::string> words{link.kind};
    SHOAL_ASSIGN(const auto discovery, get(base));
    for (const auto& resource : json::list_at(discovery, "resources")) {
      const std::string plural = json::text_at(resource, "name");
      const bool is_subresource = plural.find('/') != plural.npos;
      if (is_subresource || json::at(resource, "kind") != json::at(owner, "kind")) continue;

      words = json::texts_at(resource, {"shortNames"});
      words.insert(words.end(), {link.kind, plural, json::text_at(resource, "singularName")});
      const bool namespaced = json::is_true_at(resource, {"namespaced"});
      const std::string scope = namespaced ? "/namespaces/" + namespace_ : "";
      SHOAL_ASSIGN(link.object, get(fmt::format("{}{}/{}/{}", base, scope, plural, link.name)));
    }

    // kubectl also accepts WORD.GROUP and WORD.VERSION.GROUP.
    for (const std::string& word : words)
      link.kind_words.insert(
          {word, word + "." + group, word + "." + version.substr(slash + 1) + "." + group});
    return link;
  }

  const ReadObject& read_;
  const std::string namespace_;
  std::map<std::string, json::Value> cache_;  // by path
};

struct OwnedPods {
  ChainLink owner;   // may be the pod itself
  json::Array pods;  // at least one
};

// Returns the index of the pod's workload in its chain. That is usually its direct owner. But a
// rollout replaces the ReplicaSet of a Deployment, so its pods belong to the Deployment.
size_t workload_in(const std::vector<ChainLink>& chain) {
  if (chain.size() > 2 && chain[2].text().starts_with("deployment/")) return 2;
  return chain.size() > 1 ? 1 : 0;
}

// Only the owners of the group `apps` have a selector for exactly their pods. For the others, this
// uses the labels that all their pods have in common.
std::string selector_for(const OwnedPods& owned) {
  if (owned.owner.group == "apps" && owned.owner.object.is_object())
    return selector_query(json::at(owned.owner.object, {"spec", "selector"}));

  const auto differs_among_pods = [&](const json::Member& label) {
    return std::ranges::any_of(owned.pods, [&](const json::Value& pod) {
      return json::at(pod, {"metadata", "labels", label.key}) != label.value;
    });
  };
  json::Value common = json::at(owned.pods.front(), {"metadata", "labels"});
  if (common.is_object()) std::erase_if(common.members(), differs_among_pods);
  return labels_query(common);
}

Status check_ready(const OwnedPods& owned, const std::string& namespace_) {
  const json::Value& owner = owned.owner.object;
  int64_t wanted = std::ssize(owned.pods);
  if (owned.owner.group == "apps")
    wanted = std::max({wanted, json::integer_at(owner, {"spec", "replicas"}),
                       json::integer_at(owner, {"status", "desiredNumberScheduled"})});

  const int64_t ready = std::ranges::count_if(
      owned.pods, [](const json::Value& pod) { return has_condition(pod, "Ready"); });
  if (ready >= wanted) return {};
  return {Code::conflict, fmt::format("{0} has {1} of {2} pods ready before any fault; `shoal why "
                                      "{0} -n {3}` tells why",
                                      owned.owner.text(), ready, wanted, namespace_)};
}

// Adds one workload that selects the pods by labels. If those would also match one of `strangers`,
// the pods outside of the target, it adds a workload for each pod, which selects it by name.
void add_workloads(const OwnedPods& owned, const json::Array& strangers, TargetPods& found) {
  const std::string labels = selector_for(owned);
  const bool has_selector = owned.owner.kind != "pod" && !labels.empty();
  if (has_selector && std::ranges::none_of(strangers, std::bind_front(matches_labels, labels))) {
    found.workloads.push_back({.selector = fmt::format("pods: '{}'", labels), .pods = owned.pods});
    return;
  }

  for (const json::Value& pod : owned.pods) {
    const std::string name = json::text_at(pod, {"metadata", "name"});
    found.workloads.push_back(
        {.selector = fmt::format("pod: '{}'", name), .pods = json::Array{pod}});
  }
}

Status no_target_pods(const std::string& namespace_, const std::string& kind,
                      const std::string& name, const std::set<std::string>& other_owners) {
  std::string message = fmt::format("the namespace {} has no ", namespace_);
  message += kind.empty() ? "pods" : fmt::format("{}/{} with pods", kind, name);
  if (!other_owners.empty()) message += fmt::format("; it has {}", fmt::join(other_owners, ", "));
  return {Code::not_found, message};
}

}  // namespace

Result<TargetPods> find_target_pods(const ReadObject& read, const std::string& namespace_,
                                    const std::string& kind, const std::string& name) {
  SHOAL_ASSIGN(const auto list, read("/api/v1/namespaces/" + namespace_ + "/pods"));
  const auto is_target = [&](const ChainLink& link) {
    return link.name == name && link.kind_words.contains(kind);
  };

  OwnerChains chains(read, namespace_);
  std::map<std::string, OwnedPods> groups;  // by the text() of the owner
  json::Array strangers;                    // the pods that do not belong to the target
  std::set<std::string> other_owners;       // their topmost owners
  for (const auto& pod : json::list_at(list, "items")) {
    if (is_ended_or_terminating(pod)) continue;
    SHOAL_ASSIGN(const auto chain, chains.of(pod));
    const size_t target = std::ranges::find_if(chain, is_target) - chain.begin();
    if (!kind.empty() && target == chain.size()) {
      other_owners.insert(chain.back().text());
      strangers.push_back(pod);
      continue;
    }

    // A target below the workload, such as one pod of it, is a group of its own.
    const ChainLink& owner = chain[std::min(target, workload_in(chain))];
    groups.try_emplace(owner.text(), OwnedPods{owner});
    groups[owner.text()].pods.push_back(pod);
  }
  if (groups.empty()) return no_target_pods(namespace_, kind, name, other_owners);

  TargetPods found;
  for (const auto& [text, owned] : groups) {
    if (text.starts_with("job/")) {
      found.left_out.push_back("faults of " + text + ": the pods of a Job end by themselves");
      continue;
    }
    SHOAL_TRY(check_ready(owned, namespace_));
    add_workloads(owned, strangers, found);
  }
  if (found.workloads.empty())
    return Status(Code::bad_request, "a run cannot inject " + found.left_out.front());
  return found;
}

}  // namespace shoal::chaos
