#pragma once
// KeptOutlines holds the pods and nodes that the last reconcile of one workload has read. The next
// reconcile decodes and examines only those that have changed. It compares the stored objects of
// its view with the kept ones by address, so the result is always that of a fresh read, for any
// view. Pure; not thread safe.

#include <vector>

#include "actors/controllers/framework/settled_pods.hpp"
#include "schema/model/walk/select.hpp"
#include "storage/objects/outline.hpp"

namespace shoal::controllers {

class KeptOutlines {
 public:
  using Pods = std::vector<objects::Typed<core::Pod>>;
  using Nodes = std::vector<objects::Typed<core::Node>>;
  // Returns true if the controller needs only the outline of this pod, and will not update it.
  using Suffices = bool (*)(const core::Pod& outline);

  // Returns the pods whose controller is `owner`, by name. A pod is an outline
  // (storage/objects/outline.hpp) if the selector matches it and the outline suffices. `kept` may
  // be null. If `counted` is set, the pods in `kept->settled` go there instead, undecoded.
  static Pods pods_of(const objects::View& view, KeptOutlines* kept, objects::Owner owner,
                      const schema::LabelSelector& selector, Suffices suffices,
                      std::vector<store::ObjectPtr>* counted = nullptr);
  // Returns the outlines of all nodes, by name.
  static Nodes nodes(const objects::View& view, KeptOutlines* kept);

  // The size of the stored and the decoded forms of all that is kept.
  size_t bytes() const { return pods_.bytes + nodes_.bytes; }

  SettledPods settled;  // maintained by the controller

 private:
  template <class T>
  struct Table {
    struct Entry {
      store::ObjectPtr stored;
      objects::Typed<T> value;
      size_t bytes;
    };
    std::vector<Entry> entries;  // by key
    size_t bytes = 0;

    template <class Scan, class Read>
    std::vector<objects::Typed<T>> update(const Scan& scan, const Read& read);
  };

  Table<core::Pod> pods_;
  Table<core::Node> nodes_;
  // The arguments for which pods_ is valid.
  Uid owner_;
  schema::LabelSelector selector_;
  Suffices suffices_ = nullptr;
};

}  // namespace shoal::controllers
