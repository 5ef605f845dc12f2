#pragma once
// Runs a controller as a program: `return sdk::run(argc, argv, "website", reconcile);` in main().

#include <memory>
#include <vector>

#include "actors/controllers/sdk/context.hpp"
#include "tools/sdk/cpp/runtime/actor.hpp"
#include "tools/sdk/cpp/runtime/child_name.hpp"
#include "tools/sdk/cpp/runtime/reviews.hpp"

namespace shoal::sdk {

using MakeActor = std::unique_ptr<UntypedActor> (*)();

class ConcurrencyLimit;

struct ActorType {
  ActorType(MakeActor maker, size_t concurrency);
  MakeActor make;
  std::shared_ptr<ConcurrencyLimit> limit;  // it outlives sessions, as a blocked actor may
};

struct Program {
  Controller controller;
  std::vector<ActorType> actors;  // in the order of controller.actor_types
  Reviews reviews = {};
};

template <class Use>
void add_actors(Program&, Use) {}
template <class... Actors>
void add_actors(Program& program, Runs<Actors...>) {
  static_assert(((Actors::concurrency > 0) && ...), "the concurrency of an actor must be positive");
  (program.actors.emplace_back(
       +[] { return std::unique_ptr<UntypedActor>(new Actors()); }, Actors::concurrency),
   ...);
}

template <class Primary, class... Uses>
Program program(std::string_view name,
                void (*reconcile)(const Primary&, Context<Primary, Uses...>&)) {
  Program made{controller(name, reconcile), {}};
  (add_actors(made, Uses{}), ...);
  return made;
}

// Connects to shoald, and again whenever the session ends. Returns only after --help or
// --definition, or if the program was started wrongly. Later it ends the process itself, without
// destructors, because reconciles and actors may still be running.
int run(int argc, char** argv, Program program);

// `name` is that of the Controller object.
template <class Function>
int run(int argc, char** argv, std::string_view name, Function reconcile) {
  constexpr bool fits = requires { program(name, +reconcile); };
  static_assert(fits,
                "the controller must be a function "
                "void reconcile(const Kind& object, sdk::Context<Kind, ...>& context)");
  if constexpr (fits) return run(argc, argv, program(name, +reconcile));
  return 2;
}

}  // namespace shoal::sdk
