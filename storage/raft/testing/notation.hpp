#pragma once
// The language of the tests in testdata/: each line is a command for a small group of members, and
// the text after "----" is the expected result. Lines that start with # are comments.
//
//   nodes 1 2 3 [learners=4] [key=value]    create a group; keys: pre_vote, check_quorum (0 or 1),
//                                           inflight, cache, rank, stall (numbers); with async=1,
//                                           saves and applies wait for the commands save and apply
//   node 4 [log=1,1,2] [term=3] [voters=1,2,3]   add a member; log lists the terms of its entries
//   tick 1 [times] ; campaign 1 ; propose 1 text ; change 1 v4 l3 r2 w5 [joint|explicit] ; leave 1
//   deliver [from=1] [to=2] [type=append] [max=1] ; drop (same arguments) ; stabilize
//   save 1 ; apply 1 ; repeat               repeat delivers the last delivered message again
//   cut 1 2 ; heal ; crash 1 ; restart 1 ; compact 1 5
//   lose 1                                  delete the state of a member that is down
//   transfer 1 2 ; forget 2 ; read 1 77
//   refused 2 1                             member 2 learns that member 1 refuses connections
//   wake 2                                  the time of member 2's last Ready::wake has come
//   unreachable 1 2 ; snapshot 1 2 ok|failed ; stall 1
//   forge from=3 to=1 term=1 index=2        deliver an acknowledgement that was never sent
//   committed voters=1,2 [outgoing=3] 1=10 2=7 ; votes voters=1,2 [outgoing=3] yes=1 no=2
//   status ; progress 1 ; log 1 ; queue

#include "schema/base/golden/golden.hpp"

namespace shoal::raft::testing {

// Returns a function that runs the commands of one file, each in a block of its own.
golden::Run new_story();

}  // namespace shoal::raft::testing
