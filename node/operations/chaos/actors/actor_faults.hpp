#pragma once
// The family of the faults of actors and messages. It turns each Fault into an Injection
// (actors/runtime/supervision/injection.hpp), and its report into evidence.

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "actors/chaos/faults/family.hpp"

namespace shoal {
class System;
}

namespace shoal::chaos {

struct ActorFaultsSetup {
  std::function<System&()> system;  // called only from the functions of the Family
  // A private folder on a tmpfs. Its files tell the next process which faults were triggered.
  std::string memory_folder;
  std::string apply_page;  // the file of replica::ApplyPage; it need not exist
  // Ends the process. The default is SIGKILL, which leaves no core dump with secrets.
  std::function<void()> crash = {};
  // If it is not empty, a fault may name only these types of messages.
  std::span<const std::string_view> message_types = {};
};

std::unique_ptr<Family> make_actor_faults(ActorFaultsSetup setup);

// The types that the mailboxes in schema/messages declare, sorted. The build generates the list.
std::span<const std::string_view> declared_messages();

// Refuses a spec.message or spec.moment.handling that is not one of `known`, and suggests the most
// similar type.
Status check_message_types(const live::FaultSpec& spec, std::span<const std::string_view> known);

}  // namespace shoal::chaos
