#pragma once
// Finds pods by their labels or claims, without reading the other pods of their namespace.
//
// The index exists only in memory, beside the cache of decoded objects, and only for namespaces in
// which a controller of this node has searched. The first search reads all pods of the namespace.
// Later ones read the pods that have changed since, which the watch window names. The result
// depends only on the view. The index is a pure cache, so it has a lock and no owner.

#include <functional>
#include <string>
#include <vector>

#include "schema/kinds/core/pod.hpp"
#include "schema/model/walk/select.hpp"
#include "storage/objects/view.hpp"
#include "storage/store/watch_window.hpp"

namespace shoal::controllers {

// Enables the index for all views with this cache. `changes` is WatchWindow::changes_of of their
// store; it is called only during searches.
using ReadChanges = std::function<Result<store::Changes>(store::ResourceFilter, Revision, size_t)>;
void index_pods(const std::shared_ptr<objects::Cache>& cache, ReadChanges changes);

enum class PodForm : uint8_t { whole, outline };  // see storage/objects/outline.hpp

// Returns the pods in the order of their names. Reads all pods of the namespace if there is no
// index, or if the selector requires no particular value of a label.
std::vector<objects::Typed<core::Pod>> select_pods(const objects::View& view,
                                                   const std::string& namespace_,
                                                   const schema::LabelSelector& selector,
                                                   PodForm form = PodForm::whole);

// A PersistentVolumeClaim (also of an ephemeral volume), a ResourceClaim, or its template.
enum class ClaimKind : uint8_t { volume, resource, resource_template };

// Returns the pods whose spec refers to the claim, in the order of their names.
std::vector<objects::Typed<core::Pod>> pods_with_claim(const objects::View& view,
                                                       const std::string& namespace_,
                                                       ClaimKind kind, const std::string& claim);

}  // namespace shoal::controllers
