#include "storage/replica/handles.hpp"

#include <gtest/gtest.h>

#include "storage/replica/applied_gate.hpp"
#include "storage/replica/testing/fakes.hpp"

namespace shoal::replica {
namespace {

template <class T>
Reply<T> noting_code(std::vector<Code>& codes) {
  return Reply<T>([&codes](const Result<T>& result) { codes.push_back(result.status().code()); });
}

TEST(Proposer, a_refused_transaction_is_not_reported_as_having_an_unknown_outcome) {
  std::vector<Code> codes;
  const Ref<ProposerMail> actor(std::make_shared<Mailbox>(1));
  const Proposer propose(actor, [](const log::Transaction& transaction) {
    return transaction.user == "refused" ? Status(Code::forbidden, "no") : Status();
  });
  for (const char* user : {"refused", "accepted", "one too many"})
    propose({.user = user}, noting_code<store::Outcome>(codes));
  EXPECT_EQ(codes, (std::vector{Code::forbidden, Code::too_many_requests}));
  EXPECT_EQ(actor.mailbox()->depth(), 1u);
}

TEST(CatchUp, replies_when_the_read_index_is_applied) {
  std::vector<Code> codes;
  AppliedGate gate;
  const auto raft =
      fake_actor<RaftMail>([](RaftMail m) { std::get<ReadIndex>(m).reply.answer(LogIndex{5}); });
  const CatchUp catch_up(raft, gate, system_clock());
  catch_up(noting_code<Done>(codes));
  gate.advance({4}, {});
  EXPECT_TRUE(codes.empty());
  gate.advance({5}, {});
  EXPECT_EQ(codes, std::vector{Code::ok});
}

}  // namespace
}  // namespace shoal::replica
