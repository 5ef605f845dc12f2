#pragma once
// Decides how the containers of simulated Jobs end. Pure.

#include "node/runtime/spec.hpp"

namespace shoal::runtime {

struct SimulatedEnd {
  Duration after{};
  int32_t code = 0;
};

// Understands "sleep SECONDS" and "sh -c 'exit CODE'". Any other command succeeds at once.
SimulatedEnd end_of(const ContainerSpec& spec);

}  // namespace shoal::runtime
