#pragma once
// Calls a reconcile function in a unit test, with a few objects in place of a cluster:
//
//   const auto result = sdk::call(reconcile, site, sdk::TestInputs().child(deployment));
//   EXPECT_EQ(result.status().readyReplicas, 2);
//
// Nothing is validated, authorized or written; `shoal controller test` does that.

#include <stdexcept>

#include "actors/controllers/sdk/call.hpp"
#include "actors/controllers/sdk/context.hpp"
#include "actors/controllers/sdk/set_fields.hpp"

namespace shoal::sdk {

// The state that a reconcile sees. It copies its arguments.
class TestInputs {
 public:
  // Adds an object for get() and list(). One without a namespace is found in each namespace.
  template <class T>
  TestInputs& object(const T& value) {
    objects_.push_back({&kind_of<T>(), value.metadata, set_fields(kind_of<T>(), &value)});
    return *this;
  }
  // Adds an existing child.
  template <class T>
  TestInputs& child(const T& value) {
    request.children.push_back(object(value).objects_.back().text);
    return *this;
  }
  template <class A>
  TestInputs& actor(std::string name, const ActorState<typename A::Report>& state) {
    const auto report = state.report ? set_fields(A::Report::descriptor(), &*state.report) : "";
    request.actors.push_back({std::move(name), report, state.failure});
    return *this;
  }

  // The time (2026-01-01 by default), the seed, refusals and missing kinds.
  external::Reconcile request = {.now_unix_ms = 1'767'225'600'000};

  // Reconciles the object that was added last. call() is the typed form.
  external::Decision reconcile_last(const Controller& controller);

 private:
  struct Object {
    const schema::Kind* kind;
    meta::ObjectMeta metadata;
    std::string text;
  };
  std::vector<Object> objects_;
};

// Returns the objects of a kind that the plan writes with this verb, or else the desired children.
std::vector<std::string> decided_objects(const external::Decision& decision,
                                         const schema::Kind& kind,
                                         std::optional<external::Verb> verb);

// The decision of one reconcile. Its base has `events`, `metrics` and `requeue_after_ms`. A method
// throws std::out_of_range if the decision lacks the part that it returns.
template <class Primary>
class TestResult : public external::Decision {
 public:
  template <class T>
  std::vector<T> children() const {
    return parsed<T>(std::nullopt);
  }
  template <class T>
  T child(const std::string& name) const {
    for (T& each : children<T>())
      if (each.metadata.name == name) return each;
    throw std::out_of_range("the decision has no " + std::string(kind_of<T>().kind) + " " + name);
  }
  template <class T>
  std::vector<T> writes(external::Verb verb) const {
    return parsed<T>(verb);
  }
  auto status() const {
    if (!desired() || desired()->status.empty())
      throw std::out_of_range("the decision leaves the status unchanged");
    return parse<Primary>("{\"status\":" + desired()->status + "}").status;
  }
  bool finalizer() const { return desired() && desired()->finalizer; }
  template <class A>
  typename A::Config actor(const std::string& name) const {
    for (const auto& each : actors)
      if (each.name == name && each.type == A::type) return parse<typename A::Config>(each.config);
    throw std::out_of_range("the decision has no actor " + name + " of this type");
  }

 private:
  const external::Desired* desired() const { return std::get_if<external::Desired>(&outcome); }
  template <class T>
  static T parse(std::string_view text) {
    T value;
    read_fields(text, T::descriptor(), &value);
    return value;
  }
  template <class T>
  std::vector<T> parsed(std::optional<external::Verb> verb) const {
    std::vector<T> all;
    for (const auto& text : decided_objects(*this, kind_of<T>(), verb))
      all.push_back(parse<T>(text));
    return all;
  }
};

// Runs one reconcile. The object's default name is test, in the namespace default. If the function
// throws, this throws a std::runtime_error with the same message.
template <class Primary, class... Uses>
TestResult<Primary> call(void (*reconcile)(const Primary&, Context<Primary, Uses...>&),
                         Primary object, TestInputs inputs = {}) {
  meta::ObjectMeta& metadata = object.metadata;
  if (metadata.name.empty()) metadata.name = "test";
  if (metadata.namespace_.empty() && kind_of<Primary>().namespaced) metadata.namespace_ = "default";
  return {inputs.object(object).reconcile_last(controller("test", reconcile))};
}

}  // namespace shoal::sdk
