#pragma once
// The part of a Context (context.hpp) that does not depend on its kinds, so that it is compiled
// only once. A `void*` is an object of the kind that is passed with it. Used by one thread.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/time.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::sdk {

struct Call;  // the state of one reconcile

template <class T>
const schema::Kind& kind_of() {
  static_assert(
      requires { T::kind_row(); },
      "this type is not a kind: use one such as apps::Deployment, or a struct with "
      "$Shoal.resource");
  static const schema::Kind kind = T::kind_row();
  return kind;
}

// A controller with its types erased. sdk::controller() makes it.
struct Controller {
  std::string name;
  const schema::Kind* primary = nullptr;
  std::string_view definition;  // the CustomResourceDefinition of that kind as JSON, or empty
  std::vector<const schema::Kind*> children, reads, writes;
  std::vector<const schema::Kind*> optional_children, replaced_children;  // also in `children`
  std::string label_selector;
  std::vector<std::string_view> actor_types;
  std::function<void(const void* object, Call& call)> reconcile;
};

enum class Verb : uint8_t { create, update, update_status, apply, remove };

class UntypedTransaction {
 public:
  UntypedTransaction(Call& call, size_t unit) : call_(&call), unit_(unit) {}
  void add(Verb verb, const schema::Kind& kind, const void* object);

 private:
  Call* call_;
  size_t unit_;
};

class UntypedContext {
 public:
  explicit UntypedContext(Call& call) : call_(call) {}
  // A copy would suggest that a function could take the context by value and change nothing.
  UntypedContext(const UntypedContext&) = delete;

  // Whether the object is being deleted.
  bool terminating() const;
  // The object keeps the controller's finalizer for as long as each reconcile calls this.
  void keep_finalizer();
  // Record an Event about the object. The reason is one word in CamelCase.
  void event(std::string reason, std::string message);
  void warning(std::string reason, std::string message);
  // Reconciles the object again after this time, even if nothing changes. The shortest one counts.
  void requeue_after(Duration delay);
  // The only clock that a reconcile may use; timestamp() is the same time for fields of objects.
  WallTime now() const;
  api::Time timestamp() const;
  // The only randomness that a reconcile may use. It is always the same for one object, and is not
  // secret: do not make passwords from it.
  uint64_t seed() const;
  // Why writes of the last reconcile were refused.
  const std::vector<std::string>& refusals() const;
  // False if the object has left sdk::Selects<...>, and is reconciled only for its finalizer.
  bool selected() const;
  // Sets this object's part of a gauge, or adds to a counter if the name ends in _total.
  void metric(std::string name, double value, const api::StringMap<std::string>& labels = {});

  const void* primary() const;
  const std::string& own_namespace() const;
  void* desired_child(const schema::Kind& kind, std::string_view namespace_, std::string_view name);
  void* desired_status();  // an object of the primary kind; only its status counts
  void put_condition(std::vector<meta::Condition>& desired, const std::vector<meta::Condition>& old,
                     std::string type, bool holds, std::string reason, std::string message) const;
  bool is_defined(const schema::Kind& kind) const;
  void use_plan();
  UntypedTransaction add_transaction(std::string why);
  const std::vector<const void*>& observed_children(const schema::Kind& kind);
  const void* read_one(const schema::Kind& kind, std::string_view namespace_,
                       std::string_view name);
  std::vector<const void*> read_all(const schema::Kind& kind, std::string_view namespace_,
                                    std::string_view selector);
  // Returns whether the actor has a report.
  bool desired_actor(std::string_view type, std::string_view name,
                     const schema::Struct& config_type, const void* config,
                     const schema::Struct& report_type, void* report, std::string& failure);

 private:
  Call& call_;
};

}  // namespace shoal::sdk
