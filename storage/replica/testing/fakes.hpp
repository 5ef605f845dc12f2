#pragma once
// For tests: stand-ins for the actors of a replica.

#include "schema/actor/fake_actor.hpp"
#include "storage/replica/handles.hpp"
#include "storage/replica/replica.capnp.hpp"

namespace shoal::replica {

inline Proposer fake_proposer(std::function<void(log::Transaction, Reply<store::Outcome>)> take) {
  return Proposer(fake_actor<ProposerMail>([take = std::move(take)](ProposerMail m) {
    auto& propose = std::get<Propose>(m);
    take(std::move(propose.transaction), std::move(propose.reply));
  }));
}

}  // namespace shoal::replica
