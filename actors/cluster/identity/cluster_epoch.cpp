#include "actors/cluster/identity/cluster_epoch.hpp"

#include "actors/cluster/identity/ask_to_join.hpp"
#include "actors/cluster/identity/join_key.hpp"
#include "actors/runtime/services/service.hpp"
#include "schema/base/mutex.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::cluster {
namespace {

// Number of recent entries to search for the epoch. Entries of elections do not contain it.
constexpr uint64_t entries_examined_max = 64;

// A question, and the members that have not answered it yet.
struct Inquiry {
  using Take = std::function<void(const NodeName&, const Status&)>;

  // `take` runs on the thread of the returned links. Destroying them ends the questions.
  Result<std::unique_ptr<link::RealLinks>> ask(const Take& take) const {
    SHOAL_ASSIGN(auto links, make_join_links(question.self.name, question.cluster, key));
    MembershipQuestion sent = question;
    sent.send = [links = links.get()](const auto& at, const auto& pin, Bytes request, auto done) {
      links->join(at, pin, std::move(request), cluster_epoch_late_timeout, std::move(done));
    };
    for (const auto& [name, member] : unanswered)
      ask_membership(sent, member.address(), member.pin, std::bind_front(take, name));
    return links;
  }
  void note(const NodeName& name, const Status& answer) {
    unanswered.erase(name);
    if (answer.code() == Code::gone) ended = answer;
  }
  bool is_over() const { return unanswered.empty() || !ended.ok(); }

  MembershipQuestion question;
  link::NodeKey key;
  std::map<NodeName, Member> unanswered = {};
  Status ended = {};
};

// Returns the inquiry with the answers that have arrived within cluster_epoch_timeout.
Result<Inquiry> ask_briefly(const Inquiry& inquiry) {
  if (inquiry.is_over()) return inquiry;
  struct {
    Inquiry inquiry GUARDED_BY(mutex);
    Mutex mutex;
    ConditionVariable changed;
  } answered{inquiry};
  const auto take = [&](const NodeName& name, const Status& answer) {
    Lock lock(answered.mutex);
    answered.inquiry.note(name, answer);
    answered.changed.notify_all();
  };
  SHOAL_ASSIGN(const auto links, inquiry.ask(take));
  Lock lock(answered.mutex);
  const auto is_over = [&]() REQUIRES(answered.mutex) { return answered.inquiry.is_over(); };
  answered.changed.wait_for(lock, cluster_epoch_timeout, is_over);
  return Inquiry(
      answered.inquiry);  // a copy, because the end of the links fails the open questions
}

struct LateInquiry final : Service {
  std::unique_ptr<link::RealLinks> links;  // while answers are missing
};

// An unreachable member must not delay the start, but the answer of a slow one still counts.
ActorSpec ask_patiently(std::shared_ptr<Inquiry> inquiry,
                        std::function<void(const Status&)> ended_later) {
  const auto open = [=](Context& context) -> Result<std::unique_ptr<Service>> {
    auto late = std::make_unique<LateInquiry>();
    const auto note = [=, late = late.get()](const NodeName& name, const Status& answer) {
      if (inquiry->is_over()) return;
      inquiry->note(name, answer);
      if (inquiry->is_over()) late->links.reset();
      if (!inquiry->ended.ok()) ended_later(inquiry->ended);
    };
    const auto take = [note, back = context.reentry()](const NodeName& name, const Status& answer) {
      back.post(std::bind_front(note, name, answer), "membership");
    };
    if (!inquiry->is_over()) {
      SHOAL_ASSIGN(late->links, inquiry->ask(take));
    }
    return std::unique_ptr<Service>(std::move(late));
  };
  return service("epoch-check", "EpochCheck", open);
}

Bytes membership_request(const MembershipQuestion& question, bool wants_introduction) {
  return encode(JoinRequest{{}, {}, question.self, question.epoch, wants_introduction, true});
}

// Nothing in the first answer is trusted, except a valid signature.
void ask_unknown_key(const MembershipQuestion& question, const PeerAddress& at,
                     std::function<void(Status)> done) {
  if (question.issuer.empty()) return done({Code::unavailable, "this node cannot check a key"});
  question.send(at, "", membership_request(question, true), [=](const Result<Bytes>& answer) {
    if (answer.status().code() == Code::unavailable) return done(answer.status());
    const auto introduction =
        answer.ok() ? decode_introduction(*answer) : Result<Introduction>(answer.status());
    if (introduction.ok() && !introduction->others.empty())
      return done({Code::unavailable, "the node there has no replica"});
    if (!introduction.ok() ||
        !is_certified(*introduction, {.cluster = question.cluster, .issuer = question.issuer}))
      return done({Code::unauthorized, "the node there does not have the keys of this cluster"});
    question.send(at, introduction->pin, membership_request(question, false),
                  [done](const Result<Bytes>& verdict) { done(verdict.status()); });
  });
}

}  // namespace

ClusterEpoch cluster_epoch_of(const log::LogStore& log, const store::Store& store) {
  if (!log.last_index() && !store.applied()) return {};
  // Entries of the first cluster epoch do not contain a number yet.
  const ClusterEpoch epoch = std::max(ClusterEpoch{1}, store.snapshot().cluster_epoch());
  LogIndex index = log.last_index();
  for (uint64_t n = 0; n < entries_examined_max && index >= log.first_index() && index; ++n) {
    for (const auto& entry : log.entries(index, index.next(), log::entry_bytes_max)) {
      auto decoded = entry.kind == raft::EntryKind::normal ? log::decode_entry(entry.data)
                                                           : Result<log::Entry>(Code::invalid, "");
      if (decoded.ok()) return std::max(epoch, decoded->cluster_epoch);
    }
    index = index.previous();
  }
  return epoch;
}

void ask_membership(const MembershipQuestion& question, const PeerAddress& at, const KeyPin& pin,
                    std::function<void(Status)> done) {
  if (pin.empty()) return ask_unknown_key(question, at, std::move(done));
  question.send(at, pin, membership_request(question, false), [=](const Result<Bytes>& answer) {
    if (answer.status().code() == Code::not_found) return ask_unknown_key(question, at, done);
    done(answer.status());
  });
}

Result<ActorSpec> check_cluster_epoch(const Identity& identity, std::string_view newest_data_key,
                                      const Member& self, ClusterEpoch epoch,
                                      std::function<void(const Status&)> ended_later) {
  Inquiry inquiry{{self, epoch, identity.secrets.cluster}, identity.key};
  inquiry.question.self.pin = identity.key.pin;
  const bool has_just_joined = !epoch && !self.worker;
  for (const auto& [name, member] : identity.known)
    if (!has_just_joined && name != self.name && member.has_replica())
      inquiry.unanswered.emplace(name, member);
  inquiry.question.issuer = identity.join_issuer;
  if (!inquiry.is_over() && !self.worker) {
    SHOAL_ASSIGN(const auto key, JoinKey::of(newest_data_key));
    inquiry.question.issuer = key.issuer();
  }
  SHOAL_ASSIGN(auto answered, ask_briefly(inquiry));
  SHOAL_TRY(answered.ended);
  return ask_patiently(std::make_shared<Inquiry>(std::move(answered)), std::move(ended_later));
}

}  // namespace shoal::cluster
