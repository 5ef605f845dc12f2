#pragma once
// NamespaceController deletes all objects in a namespace that is being deleted, kind by kind. The
// namespace's conditions report what is left and why. When the namespace is empty, the controller
// removes its finalizer. Pods are deleted gracefully. No objects can be created meanwhile, because
// such transactions are refused when they are applied. Pure.

#include <map>
#include <string>
#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::controllers {

inline constexpr size_t content_at_once_max = 128;  // objects that one plan deletes

// As in Kubernetes, the objects stay for this long. A client that deletes the namespace and then
// its objects, like `kubectl delete -f`, fails if they are already gone.
inline constexpr Duration content_kept_for = std::chrono::seconds(5);

// The objects in a namespace that is being deleted.
struct NamespaceContent {
  struct Deletion {
    schema::KindPtr kind;
    objects::BoxPtr object;
  };
  std::vector<Deletion> to_delete;           // not being deleted yet, at most content_at_once_max
  bool more = false;                         // there are more of those
  std::map<std::string, size_t> kinds;       // "pods." -> number of objects
  std::map<std::string, size_t> finalizers;  // finalizer -> number of objects that have it
};

struct NamespaceController {
  static constexpr std::string_view name = "namespace";
  using Primary = core::Namespace;
  struct Observed {
    objects::Typed<core::Namespace> namespace_;
    NamespaceContent content;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  // Like reconcile, but without waiting. The namespace must be being deleted.
  static objects::Plan remove_content(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

// deletion_conditions.cpp: the conditions of a namespace that is being deleted.

// Returns the new conditions. Conditions that do not change keep their transition times. `failure`
// says why the last deletions were refused; it is empty if they were not.
std::vector<core::NamespaceCondition> deletion_conditions(
    const std::vector<core::NamespaceCondition>& now_there, const NamespaceContent& content,
    const std::string& failure, WallTime now);

// Whether the conditions differ in more than the number of remaining objects. Otherwise each
// deleted object would cause a write.
bool worth_writing(const std::vector<core::NamespaceCondition>& before,
                   const std::vector<core::NamespaceCondition>& after);

}  // namespace shoal::controllers
