#pragma once
// Encodes a member as part of a larger message. For the .cpp files of this folder only.

#include "actors/cluster/rules/member.hpp"
#include "schema/messages/cluster.capnp.h"

namespace shoal::cluster {

void put(wire::Member::Builder out, const Member& in);
Result<Member> get(wire::Member::Reader in);

}  // namespace shoal::cluster
