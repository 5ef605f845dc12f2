#pragma once
// The public interface of a controller (docs/reference/cpp-sdk.md). A controller is one function:
//
//   void reconcile(const Website& site, sdk::Context<Website, sdk::Owns<core::ConfigMap>>& context)
//   {
//     context.child<core::ConfigMap>(site.metadata.name).data["index.html"] = site.spec.html;
//   }
//
// It reads one snapshot through the context, and describes what should exist. shoald makes the
// writes after it has returned, and calls it again when anything that it has read changes. So it
// must depend only on its arguments, and must keep nothing between calls. Several threads may call
// it at once, for different objects. If it throws, nothing is written and the object is retried.
//
// Pointers and references that a context returns are valid until the function returns.

#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "actors/controllers/sdk/untyped_context.hpp"
#include "schema/kinds/common/meta.hpp"

namespace shoal::sdk {

using Labels = api::StringMap<std::string>;

// The arguments of a Context after the first. The controller's permissions follow from them.
template <class... Kinds>
struct Owns {};  // the kinds of its children
template <class... Kinds>
struct Optional {};  // those of them that need not be defined in the cluster
template <class... Kinds>
struct Replaces {};  // those of them that are deleted and created again if an update is impossible
template <class... Kinds>
struct Reads {};  // further kinds that it reads
template <class... Kinds>
struct Writes {};  // further kinds that it reads and that its plans change
template <class... Actors>
struct Runs {};  // its long-lived actors
template <size_t size>
struct StringLiteral {
  constexpr StringLiteral(const char (&given)[size]) {
    std::char_traits<char>::copy(text, given, size);
  }
  char text[size] = {};
};
template <StringLiteral selector>
struct Selects {};  // it reconciles only the objects that match this label selector

// Whether `Use` is a List<...> that contains T.
template <template <class...> class List, class T, class Use>
inline constexpr bool is_listed = false;
template <template <class...> class List, class T, class... Members>
inline constexpr bool is_listed<List, T, List<Members...>> = (std::is_same_v<T, Members> || ...);

// The state of a long-lived actor, as a reconcile sees it.
template <class Report>
struct ActorState {
  // Its last report for the config that the previous reconcile declared. This one may declare
  // another, so a report should say what was done.
  std::optional<Report> report;
  std::string failure;  // why it last failed; empty once it has reported again
};

// Writes that are committed or refused as a whole. The objects need their namespace. The uid and
// the resourceVersion of an object are preconditions, if they are set.
template <class Primary, class... Uses>
class Transaction {
 public:
  explicit Transaction(UntypedTransaction untyped) : untyped_(untyped) {}

  template <class T>
  Transaction& create(const T& object) {
    return add(Verb::create, object);
  }
  template <class T>
  Transaction& update(const T& object) {
    return add(Verb::update, object);
  }
  template <class T>
  Transaction& apply(const T& object) {
    return add(Verb::apply, object);
  }
  template <class T>
  Transaction& remove(const T& object) {
    return add(Verb::remove, object);
  }
  template <class T>
  Transaction& update_status(const T& object) {
    if constexpr (!std::is_same_v<T, Primary>) return add(Verb::update_status, object);
    untyped_.add(Verb::update_status, kind_of<T>(), &object);
    return *this;
  }

 private:
  template <class T>
  Transaction& add(Verb verb, const T& object) {
    static_assert(((is_listed<Writes, T, Uses> || is_listed<Owns, T, Uses>) || ...),
                  "add this kind to sdk::Writes<...> in the arguments of the Context");
    untyped_.add(verb, kind_of<T>(), &object);
    return *this;
  }
  UntypedTransaction untyped_;
};

template <class Primary, class... Uses>
class Plan {
 public:
  explicit Plan(UntypedContext& context) : context_(&context) {}
  // Adds a transaction, which is independent of the others. `why` appears in traces and errors.
  Transaction<Primary, Uses...> transaction(std::string why) {
    return Transaction<Primary, Uses...>(context_->add_transaction(std::move(why)));
  }

 private:
  UntypedContext* context_;
};

template <class Primary, class... Uses>
class Context : private UntypedContext {
 public:
  explicit Context(Call& call) : UntypedContext(call) {
    static_assert(
        (owns_all(Uses{}) && ...),
        "the kinds of sdk::Optional<...> and sdk::Replaces<...> must also be in sdk::Owns<...>");
  }

  // ---- The desired state

  // Declares a child in the object's namespace, and returns it to be filled in. The controller owns
  // only the fields that it sets. A child that a reconcile does not declare is deleted.
  template <class T>
  T& child(std::string_view name) {
    return child<T>({}, name);
  }
  // For a namespaced child of an object that has no namespace.
  template <class T>
  T& child(std::string_view namespace_, std::string_view name) {
    static_assert(owns<T>, "add this kind to sdk::Owns<...> in the arguments of the Context");
    return *static_cast<T*>(desired_child(kind_of<T>(), namespace_, name));
  }
  // Returns the new status, which begins empty. Without a call, the status stays as it is.
  auto& status() {
    static_assert(
        requires(Primary object) { object.status; },
        "this kind has no status: add a field `status` to its schema");
    return static_cast<Primary*>(desired_status())->status;
  }
  // Adds a condition to status(). Its lastTransitionTime changes only when `holds` does.
  void set_condition(std::string type, bool holds, std::string reason, std::string message = "") {
    static_assert(
        requires(Primary object, std::vector<meta::Condition> all) {
          object.status.conditions = all;
        }, "add `conditions :List(Shoal.Condition)` to the status in the schema");
    put_condition(status().conditions, static_cast<const Primary*>(primary())->status.conditions,
                  std::move(type), holds, std::move(reason), std::move(message));
  }
  using UntypedContext::keep_finalizer;
  // Adds writes of objects that are not children. The status is stored after all of them.
  Transaction<Primary, Uses...> transaction(std::string why) {
    return Transaction<Primary, Uses...>(add_transaction(std::move(why)));
  }

  // Instead of the desired state: lists the writes one by one. After a call of this function,
  // nothing else is written, and no child is deleted.
  Plan<Primary, Uses...> plan() {
    use_plan();
    return Plan<Primary, Uses...>(*this);
  }

  // ---- Reading. A read that is refused throws.

  // Returns a child as it is now, or null if it does not exist.
  template <class T>
  const T* observed(std::string_view name) {
    for (const T* each : observed<T>())
      if (each->metadata.name == name) return each;
    return nullptr;
  }
  // Returns all existing children of a kind.
  template <class T>
  std::vector<const T*> observed() {
    static_assert(owns<T>, "add this kind to sdk::Owns<...> in the arguments of the Context");
    return typed<T>(observed_children(kind_of<T>()));
  }
  // Whether the cluster has this optional kind. If not, its children are left out.
  template <class T>
  bool defined() const {
    static_assert((is_listed<Optional, T, Uses> || ...),
                  "add this kind to sdk::Optional<...> in the arguments of the Context");
    return is_defined(kind_of<T>());
  }
  // Returns an object, or null. Without a namespace, it looks in that of the reconciled object.
  template <class T>
  const T* get(std::string_view name) {
    return get<T>(own_namespace(), name);
  }
  template <class T>
  const T* get(std::string_view namespace_, std::string_view name) {
    return static_cast<const T*>(read_one(readable<T>(), namespace_, name));
  }
  // Returns the objects that match a label selector such as "app=web,tier!=test".
  template <class T>
  std::vector<const T*> list(std::string_view selector = "") {
    return list_in<T>(own_namespace(), selector);
  }
  // An empty namespace means all namespaces.
  template <class T>
  std::vector<const T*> list_in(std::string_view namespace_, std::string_view selector = "") {
    return typed<T>(read_all(readable<T>(), namespace_, selector));
  }

  // ---- Long-lived actors

  // Declares an actor of this object, and returns its state. An actor that a reconcile does not
  // declare is stopped.
  template <class A>
  ActorState<typename A::Report> actor(std::string_view name, const typename A::Config& config) {
    static_assert((is_listed<Runs, A, Uses> || ...),
                  "add this actor to sdk::Runs<...> in the arguments of the Context");
    ActorState<typename A::Report> state;
    if (!desired_actor(A::type, name, A::Config::descriptor(), &config, A::Report::descriptor(),
                       &state.report.emplace(), state.failure))
      state.report.reset();
    return state;
  }

  // ---- Everything else; see untyped_context.hpp

  using UntypedContext::event;
  using UntypedContext::metric;
  using UntypedContext::now;
  using UntypedContext::refusals;
  using UntypedContext::requeue_after;
  using UntypedContext::seed;
  using UntypedContext::selected;
  using UntypedContext::terminating;
  using UntypedContext::timestamp;
  using UntypedContext::warning;

 private:
  template <class T>
  static constexpr bool owns = (is_listed<Owns, T, Uses> || ...);
  template <template <class...> class List, class... Kinds>
  static constexpr bool owns_all(List<Kinds...>) {
    return ((owns<Kinds> || !(is_listed<Optional, Kinds, List<Kinds...>> ||
                              is_listed<Replaces, Kinds, List<Kinds...>>)) &&
            ...);
  }
  static constexpr bool owns_all(...) { return true; }

  template <class T>
  static const schema::Kind& readable() {
    static_assert(std::is_same_v<T, Primary> || owns<T> ||
                      ((is_listed<Reads, T, Uses> || is_listed<Writes, T, Uses>) || ...),
                  "add this kind to sdk::Reads<...> in the arguments of the Context");
    return kind_of<T>();
  }
  template <class T>
  static std::vector<const T*> typed(const std::vector<const void*>& objects) {
    std::vector<const T*> out;
    for (const void* each : objects) out.push_back(static_cast<const T*>(each));
    return out;
  }
};

// Fill in the kinds and actors of a controller from the arguments of its Context.
template <class... Kinds>
void declare(Controller& controller, Owns<Kinds...>) {
  (controller.children.push_back(&kind_of<Kinds>()), ...);
}
template <class... Kinds>
void declare(Controller& controller, Reads<Kinds...>) {
  (controller.reads.push_back(&kind_of<Kinds>()), ...);
}
template <class... Kinds>
void declare(Controller& controller, Writes<Kinds...>) {
  (controller.writes.push_back(&kind_of<Kinds>()), ...);
}
template <class... Kinds>
void declare(Controller& controller, Optional<Kinds...>) {
  (controller.optional_children.push_back(&kind_of<Kinds>()), ...);
}
template <class... Kinds>
void declare(Controller& controller, Replaces<Kinds...>) {
  (controller.replaced_children.push_back(&kind_of<Kinds>()), ...);
}
template <StringLiteral selector>
void declare(Controller& controller, Selects<selector>) {
  controller.label_selector = selector.text;
}
template <class... Actors>
void declare(Controller& controller, Runs<Actors...>) {
  (controller.actor_types.push_back(Actors::type), ...);
}
template <class Other>
void declare(Controller&, Other) {
  static_assert(sizeof(Other) == 0,
                "after its kind, a Context takes only sdk::Owns<...>, sdk::Reads<...>, "
                "sdk::Writes<...>, sdk::Optional<...>, sdk::Replaces<...>, sdk::Selects<...> and "
                "sdk::Runs<...>");
}

// Returns the controller with this name and function.
template <class Primary, class... Uses>
Controller controller(std::string_view name,
                      void (*reconcile)(const Primary&, Context<Primary, Uses...>&)) {
  Controller made;
  made.name = name;
  made.primary = &kind_of<Primary>();
  if constexpr (requires { Primary::resource_definition; })
    made.definition = Primary::resource_definition;
  (declare(made, Uses{}), ...);
  made.reconcile = [reconcile](const void* object, Call& call) {
    Context<Primary, Uses...> context(call);
    reconcile(*static_cast<const Primary*>(object), context);
  };
  return made;
}

}  // namespace shoal::sdk
