#include "actors/cluster/membership/membership_check.hpp"
#include "actors/cluster/identity/cluster_epoch.hpp"
#include "actors/cluster/membership/tokens.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {
namespace {

constexpr Duration cut_off_after = std::chrono::seconds(3);  // longer than an election
constexpr Duration membership_ask_gap = std::chrono::milliseconds(1500);
constexpr Duration membership_ask_gap_served = std::chrono::seconds(10);
constexpr Duration membership_ask_deadline = std::chrono::seconds(5);
constexpr Duration membership_alarm_gap = std::chrono::minutes(1);

}  // namespace

MembershipCheck::MembershipCheck(Context& context, ClusterContextPtr cluster)
    : worker_issuer(cluster->setup.identity.join_issuer),
      context_(context),
      cluster_(std::move(cluster)),
      asked_at_(context.now()) {}

// Witnesses and workers do not campaign, so they do not forget a lost leader.
bool MembershipCheck::is_served() const {
  if (!cluster_->setup.self.has_replica()) return !cluster_->linked_replicas().empty();
  return cluster_->setup.leadership->leader() != MemberId{};
}

// The node at --join has neither a name nor a key here.
std::vector<Member> MembershipCheck::members_to_ask() const {
  const PeerAddress& seed = cluster_->setup.seed;
  bool seed_is_member = false;
  std::vector<Member> unlinked;
  const auto members = cluster_->directory.group();
  for (const auto& [name, member] : *members) {
    seed_is_member |= member.host == seed.host && member.port == seed.port;
    if (member.has_replica() && !cluster_->is_up(name)) unlinked.push_back(member);
  }
  if (seed.port && !seed_is_member && !unlinked.empty())
    unlinked.push_back({.host = seed.host, .port = seed.port});
  return unlinked;
}

void MembershipCheck::reconcile() {
  const ClusterSetup& setup = cluster_->setup;
  if (!setup.end_membership) return;
  const MonoTime now = context_.now();
  const bool served = is_served();
  if (served) cut_off_since_.reset();
  if (!served && !cut_off_since_) cut_off_since_ = now;
  if (served && !setup.self.has_replica()) return;  // there may be a thousand workers
  if (now - asked_at_ < (served ? membership_ask_gap_served : membership_ask_gap)) return;
  asked_at_ = now;
  const auto members = members_to_ask();
  if (members.empty()) return;
  MembershipQuestion question{setup.self, {}, setup.identity.secrets.cluster};
  question.self.pin = setup.identity.key.pin;
  if (!cluster_->witness()) {
    if (const auto state = cluster_->snapshot(); state.applied())
      question.epoch = std::max(ClusterEpoch{1}, state.cluster_epoch());
  }
  question.issuer = worker_issuer;
  if (setup.self.has_replica())
    if (const auto key = join_key_of(*cluster_); key.ok()) question.issuer = key->issuer();
  question.send = [cluster = cluster_](const auto& at, const auto& pin, Bytes request, auto done) {
    cluster->ask_stranger(at, pin, std::move(request), membership_ask_deadline, std::move(done));
  };
  for (const Member& member : members)
    ask_membership(question, member.address(), member.pin,
                   [back = context_.reentry(), this, member](const Status& answer) {
                     back.post([this, member, answer] { take(member, answer); }, "membership");
                   });
}

void MembershipCheck::take(const Member& asked, const Status& answer) {
  const bool ended = answer.code() == Code::gone;
  if (!ended && (answer.code() != Code::unauthorized || asked.name.empty())) return;
  const MonoTime now = context_.now();
  if (ended && !is_served()) {
    if (cut_off_since_ && now - *cut_off_since_ >= cut_off_after)
      cluster_->setup.end_membership(answer);
    return;
  }
  const std::string event = ended ? "second_cluster" : "stranger_at_member_address";
  if (!alarms_[event].once_per(now, membership_alarm_gap)) return;
  const std::string address = asked.host + ":" + std::to_string(asked.port);
  if (ended)
    return log_error("second_cluster",
                     {{"address", address},
                      {"remedy",
                       "the node there was restored or recovered without this one, so two clusters "
                       "run; stop that node, or all nodes of this cluster"}});
  const std::string remedy = "the node there is not " + asked.name +
                             " and lacks the keys of this cluster; if a backup was restored there, "
                             "stop this node; if it has created a new cluster by mistake, let it "
                             "join this one";
  log_error("stranger_at_member_address", {{"address", address}, {"remedy", remedy}});
}

}  // namespace shoal::cluster
