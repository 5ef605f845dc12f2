#pragma once
// DependencyIndex finds the objects whose last reconcile has read something that a change affects.
// It reports an object once and then forgets it, because the next reconcile records its reads anew.
// Many changes of something that all objects read therefore cost no more than one. A lookup visits
// only the selectors that ask for one of the changed object's labels, and a bounded number of
// others. When the index is full, it records wider reads, so it may report too much but never too
// little. Pure; not thread safe.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/framework/recorded_reads.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal::controllers {

struct DependencyBounds {
  size_t bytes_max = 32u << 20;  // beyond this, reads are widened to whole resources
  size_t selectors_max = 64;     // selectors that a lookup evaluates for one label
};

class DependencyIndex {
 public:
  // Returns the labels of a stored object, or nothing if they are unknown.
  using LabelsOf = std::function<std::optional<schema::Labels>(const store::ObjectPtr&)>;

  explicit DependencyIndex(DependencyBounds bounds = {}) : bounds_(bounds) {}
  DependencyIndex(const DependencyIndex&) = delete;
  DependencyIndex& operator=(const DependencyIndex&) = delete;

  // Replaces the reads of an object. Changes up to `revision` are part of what it has read.
  void set(const ObjectName& reader, Revision revision, const std::vector<RecordedRead>& reads);
  void erase(const ObjectName& reader);
  // Returns the affected objects in order. Calls `labels_of` only if a selector needs it.
  std::vector<ObjectName> take_affected(const store::Change& change, const LabelsOf& labels_of);

  size_t bytes() const { return bytes_; }

 private:
  struct Reader;
  using Readers = std::map<ObjectName, Reader>;
  // The objects with the same read, by bucket and selector. The bucket is a key or a prefix. With a
  // selector, a newline follows, and then a label that the selector requires, if there is one.
  struct Group {
    schema::LabelSelector selector;
    std::set<const std::pair<const ObjectName, Reader>*> readers;
  };
  using Groups = std::map<std::pair<std::string, std::string>, Group>;
  struct Reader {
    Revision revision;
    std::vector<Groups::iterator> groups;
  };
  using Found = std::set<const Group*>;

  Groups::iterator group_for(const RecordedRead& read);
  size_t groups_in(const std::string& bucket) const;
  void find_selected(const std::string& prefix, const store::Change& change,
                     const LabelsOf& labels_of, Found& found) const;

  DependencyBounds bounds_;
  Readers readers_;
  Groups groups_;
  size_t bytes_ = 0;
};

}  // namespace shoal::controllers
