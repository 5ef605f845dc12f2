#include "actors/controllers/framework/pod_index.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "actors/controllers/framework/pod_facts.hpp"
#include "schema/base/mutex.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/read_check.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {
namespace {

using PodNames = std::vector<std::string>;

constexpr std::string_view pods_prefix = "/pods/";

// A term is a label ("key=value") or a claim of a pod. A matching pod has at least one term of each
// list of the query.
using Terms = std::vector<std::string>;
using Query = std::vector<Terms>;

// The space distinguishes it from a label.
std::string claim_term(ClaimKind kind, const std::string& name) {
  return std::to_string(static_cast<int>(kind)) + ' ' + name;
}

std::set<std::string> terms_of(const core::Pod& pod) {
  std::set<std::string> terms;
  for (const auto& [key, value] : pod.metadata.labels) terms.insert(key + '=' + value);
  for (const auto& volume : pod.spec.volumes)
    if (const auto claim = claim_of(pod, volume); !claim.empty())
      terms.insert(claim_term(ClaimKind::volume, claim));
  for (const auto& entry : pod.spec.resourceClaims) {
    if (entry.resourceClaimName)
      terms.insert(claim_term(ClaimKind::resource, *entry.resourceClaimName));
    if (entry.resourceClaimTemplateName)
      terms.insert(claim_term(ClaimKind::resource_template, *entry.resourceClaimTemplateName));
  }
  return terms;
}

Query query_of(const schema::LabelSelector& selector) {
  Query query;
  for (const auto& requirement : selector.requirements()) {
    if (requirement.op != schema::LabelRequirement::Operator::in) continue;
    Terms& terms = query.emplace_back();
    for (const auto& value : requirement.values) terms.push_back(requirement.key + '=' + value);
  }
  return query;
}

// The terms of the pods of one namespace.
class NamespaceIndex {
 public:
  NamespaceIndex(const objects::View& view, const std::string& name) : name_(name) {
    objects::each_pod_outline(view, name, [&](const core::Pod& pod) {
      add(pod);
      return true;
    });
  }

  NamespaceIndex(NamespaceIndex&&) = default;  // a copy would point into the original

  void note_change(std::string_view pod) { changed_.emplace(pod); }
  // If so, it is cheaper to build the index again when it is needed.
  bool has_changed_entirely() const { return changed_.size() >= terms_.size(); }

  // The view must contain exactly the changes that were noted.
  void update(const objects::View& view) {
    for (const auto& name : std::exchange(changed_, {})) {
      remove(name);
      if (const auto pod = objects::get_pod_outline(view, name_, name)) add(*pod);
    }
  }

  // Adds the pods that have the rarest of the required terms, or whose terms are not known.
  void add_candidates(const Query& query, PodNames& out) const {
    std::vector<const Names*> best;
    size_t fewest = SIZE_MAX;
    for (const Terms& terms : query) {
      std::vector<const Names*> lists;
      size_t pods = 0;
      for (const auto& term : terms)
        if (const auto found = pods_.find(term); found != pods_.end())
          pods += lists.emplace_back(&found->second)->size();
      if (pods >= fewest) continue;
      fewest = pods;
      best = std::move(lists);
    }
    for (const Names* names : best)
      for (const auto name : *names) out.emplace_back(name);
    out.insert(out.end(), changed_.begin(), changed_.end());
  }

 private:
  using Names = std::set<std::string_view>;  // keys of terms_
  using PodsByTerm = std::map<std::string, Names>;

  void add(const core::Pod& pod) {
    auto& [name, terms] = *terms_.try_emplace(pod.metadata.name).first;
    for (const auto& term : terms_of(pod))
      terms.emplace_back(pods_.try_emplace(term).first)->second.insert(name);
  }

  void remove(const std::string& name) {
    const auto known = terms_.extract(name);
    if (!known) return;
    for (const auto term : known.mapped()) {
      term->second.erase(name);
      if (term->second.empty()) pods_.erase(term);
    }
  }

  std::string name_;
  PodsByTerm pods_;
  std::map<std::string, std::vector<PodsByTerm::iterator>> terms_;  // by the pod's name
  std::set<std::string> changed_;
};

class PodIndex {
 public:
  void follow(ReadChanges changes) {
    Lock lock(mutex_);
    changes_ = std::move(changes);
    namespaces_.clear();
  }

  // Returns the names of all pods that match, and possibly more, or nothing if the index cannot
  // answer the query.
  std::optional<PodNames> candidates(const objects::View& view, const std::string& namespace_,
                                     const Query& query) {
    Lock lock(mutex_);
    if (!changes_ || !catch_up(view)) return {};
    // An index without an unreadable pod would hide the error from every later search.
    const objects::ReadCheck reads;
    PodNames names;
    const auto found = namespaces_.find(namespace_);
    if (found == namespaces_.end()) {
      lock.unlock();  // searches in other namespaces need not wait for this
      NamespaceIndex index(view, namespace_);
      if (!reads.ok()) return {};
      index.add_candidates(query, names);
      lock.lock();
      if (each_newer(view, namespace_, [&](auto pod) { index.note_change(pod); }) &&
          !index.has_changed_entirely())
        namespaces_.emplace(namespace_, std::move(index));
      return names;
    }
    if (view.revision() == seen_) found->second.update(view);
    if (!reads.ok()) {
      namespaces_.erase(found);
      return std::nullopt;
    }
    found->second.add_candidates(query, names);
    if (!each_newer(view, namespace_, [&](auto pod) { names.emplace_back(pod); })) return {};
    return names;
  }

 private:
  // Returns how far it got, or nothing if the window no longer has these changes.
  template <class Visit>
  std::optional<Revision> each_change(Revision after, Revision last, Visit visit) const
      REQUIRES(mutex_) {
    constexpr size_t changes_max = 1024;
    while (after < last) {
      const auto read = changes_(store::ResourceFilter::of(pods_prefix), after, changes_max);
      if (!read.ok()) return {};
      if (read->through <= after) break;
      for (const auto& change : read->changes)
        if (change.revision <= last && change.key().starts_with(pods_prefix))
          visit(objects::split_key(change.key()));
      after = std::min(read->through, last);
    }
    return after;
  }

  // Another thread may have used a newer view. Visits the pods that have changed in between, and
  // returns false if they are no longer known.
  bool each_newer(const objects::View& view, const std::string& namespace_,
                  const std::function<void(std::string_view pod)>& visit) const REQUIRES(mutex_) {
    return seen_ == each_change(view.revision(), seen_, [&](const objects::KeyParts& pod) {
             if (pod.namespace_ == namespace_) visit(pod.name);
           });
  }

  // Returns false if the window is still behind the view.
  bool catch_up(const objects::View& view) REQUIRES(mutex_) {
    const auto last_change =
        view.snapshot().last_change(store::ResourceFilter::bit_of(pods_prefix));
    if (namespaces_.empty() || last_change <= seen_) seen_ = std::max(seen_, view.revision());
    const auto reached = each_change(seen_, view.revision(), [&](const objects::KeyParts& pod) {
      mutex_.assume_held();
      const auto found = namespaces_.find(pod.namespace_);
      if (found == namespaces_.end()) return;
      found->second.note_change(pod.name);
      if (found->second.has_changed_entirely()) namespaces_.erase(found);
    });
    if (!reached) namespaces_.clear();
    seen_ = reached.value_or(view.revision());
    return seen_ >= view.revision();
  }

  Mutex mutex_;
  ReadChanges changes_ GUARDED_BY(mutex_);
  Revision seen_ GUARDED_BY(mutex_);  // the namespaces have noted all changes up to here
  std::map<std::string, NamespaceIndex, std::less<>> namespaces_ GUARDED_BY(mutex_);
};

// Returns sorted names, which include those of all matching pods.
PodNames candidate_pods(const objects::View& view, const std::string& namespace_,
                        const Query& query) {
  std::optional<PodNames> names;
  if (!query.empty())
    names = objects::cache_local<PodIndex>(view)->candidates(view, namespace_, query);
  if (!names) {
    names.emplace();
    view.snapshot().scan(std::string(pods_prefix) + namespace_ + '/', {}, [&](const auto& pod) {
      names->emplace_back(objects::split_key(pod->key).name);
      return true;
    });
  }
  std::ranges::sort(*names);
  names->erase(std::unique(names->begin(), names->end()), names->end());
  return std::move(*names);
}

}  // namespace

void index_pods(const std::shared_ptr<objects::Cache>& cache, ReadChanges changes) {
  objects::cache_local<PodIndex>(objects::View({}, cache))->follow(std::move(changes));
}

std::vector<objects::Typed<core::Pod>> select_pods(const objects::View& view,
                                                   const std::string& namespace_,
                                                   const schema::LabelSelector& selector,
                                                   PodForm form) {
  std::vector<objects::Typed<core::Pod>> pods;
  for (const auto& name : candidate_pods(view, namespace_, query_of(selector))) {
    auto pod = form == PodForm::whole ? view.get<core::Pod>(namespace_, name)
                                      : objects::get_pod_outline(view, namespace_, name);
    if (pod && selector.matches(pod->metadata.labels)) pods.push_back(std::move(pod));
  }
  return pods;
}

std::vector<objects::Typed<core::Pod>> pods_with_claim(const objects::View& view,
                                                       const std::string& namespace_,
                                                       ClaimKind kind, const std::string& claim) {
  const std::string term = claim_term(kind, claim);
  std::vector<objects::Typed<core::Pod>> pods;
  for (const auto& name : candidate_pods(view, namespace_, {Terms{term}}))
    if (auto pod = view.get<core::Pod>(namespace_, name); pod && terms_of(*pod).contains(term))
      pods.push_back(std::move(pod));
  return pods;
}

}  // namespace shoal::controllers
