// Runs the tests in testdata/*.txt. Each block contains a transaction, with one part in each line,
// then "----" and the result. With REWRITE=1 in the environment, the test writes the actual results
// into the file.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "schema/base/golden/golden.hpp"
#include "storage/engine/memory_engine.hpp"
#include "storage/store/object_body.hpp"
#include "storage/store/state_store.hpp"
#include "storage/store/store.hpp"

namespace shoal::store {
namespace {

using Words = std::vector<std::string>;

Words split(const std::string& line) {
  std::istringstream in(line);
  Words out;
  for (std::string word; in >> word;) out.push_back(word);
  return out;
}

uint64_t number(const std::string& word) {
  return std::stoull(word);
}
int64_t signed_number(const std::string& word) {
  return std::stoll(word);
}

bool add_precondition(log::Transaction& t, const Words& w) {
  if (w[0] != "require") return false;
  namespace g = log::precondition;
  if (w[1] == "absent")
    t.preconditions.push_back(g::Absent{w[2]});
  else if (w[1] == "uid")
    t.preconditions.push_back(g::HasUid{w[2], w[3]});
  else if (w[1] == "revision")
    t.preconditions.push_back(g::AtRevision{w[2], {number(w[3])}});
  else if (w[1] == "shard-epoch")
    t.preconditions.push_back(g::AtShardEpoch{w[2], {number(w[3])}});
  else if (w[1] == "node-epoch")
    t.preconditions.push_back(g::AtNodeEpoch{w[2], {number(w[3])}});
  else if (w[1] == "namespace")
    t.preconditions.push_back(g::NamespaceActive{w[2]});
  else if (w[1] == "counter")
    t.preconditions.push_back(g::Counter{w[2], signed_number(w[3]), signed_number(w[4])});
  else if (w[1] == "claim")
    t.preconditions.push_back(g::Claim{w[2], w[3], w[4]});
  else if (w[1] == "placement")
    t.preconditions.push_back(g::PlacementSequence{w[2], number(w[3])});
  else if (w[1] == "level")
    t.preconditions.push_back(g::LevelAtMost{static_cast<uint32_t>(number(w[2]))});
  else
    return false;
  return true;
}

bool add_record(log::Transaction& t, const Words& w) {
  namespace r = log::record;
  if (w[0] == "open")
    t.records.push_back(r::OriginOpen{w[1], number(w[2])});
  else if (w[0] == "raise-shard")
    t.records.push_back(r::ShardEpochRaise{w[1], {number(w[2])}, w[3]});
  else if (w[0] == "raise-node")
    t.records.push_back(r::NodeEpochRaise{w[1], {number(w[2])}});
  else if (w[0] == "add")
    t.records.push_back(r::CounterAdd{w[1], signed_number(w[2])});
  else if (w[0] == "set")
    t.records.push_back(r::CounterSet{w[1], signed_number(w[2])});
  else if (w[0] == "claim")
    t.records.push_back(r::Claim{w[1], w[2], w[3]});
  else if (w[0] == "release")
    t.records.push_back(r::Release{w[1], w[2], w[3]});
  else if (w[0] == "placement")
    t.records.push_back(r::PlacementSequence{w[1]});
  else if (w[0] == "compact")
    t.records.push_back(r::Compaction{{number(w[1])}});
  else if (w[0] == "expire")
    t.records.push_back(r::Expiry{w[1], {number(w[2])}, static_cast<uint32_t>(number(w[3]))});
  else if (w[0] == "level")
    t.records.push_back(r::FeatureLevel{static_cast<uint32_t>(number(w[1]))});
  else if (w[0] == "skip")
    t.records.push_back(r::Skip{{number(w[1])}});
  else
    return false;
  return true;
}

// Syntax: put KEY UID BODY [terminating] [INDEX=VALUE...] [touch:NODE...], or delete KEY.
bool add_write(log::Transaction& t, const Words& w) {
  if (w[0] != "put" && w[0] != "delete") return false;
  log::Write write;
  write.key = w[1];
  if (w[0] == "put") {
    write.uid = w[2];
    write.body = Bytes::copy(w[3]);
    for (size_t i = 4; i < w.size(); ++i) {
      const auto equals = w[i].find('=');
      if (w[i] == "terminating")
        write.flags |= log::flag_namespace_terminating;
      else if (w[i].starts_with("touch:"))
        write.touched_nodes.push_back(w[i].substr(6));
      else
        write.indexes.push_back({w[i].substr(0, equals), w[i].substr(equals + 1)});
    }
  }
  t.writes.push_back(std::move(write));
  return true;
}

class Story {
 public:
  // Runs one block: "from ORIGIN INSTANCE SEQUENCE" and the parts of the transaction, or a command:
  // "garbage TEXT", "epoch N", "skip-ahead N", "watch N", "flush", "kill" or "show".
  std::string run(const golden::Block& block) {
    log::Transaction t;
    std::istringstream lines(block.text);
    Bytes raw;
    for (std::string line; std::getline(lines, line);) {
      const auto w = split(line);
      if (w.empty() || w[0] == "#") continue;
      if (w[0] == "show") return show(w);
      if (w[0] == "watch") return watch({number(w[1])});
      if (w[0] == "flush") return state_->flush().to_string() + "\n";
      if (w[0] == "kill") return kill();
      if (w[0] == "epoch")
        epoch_ = {number(w[1])};
      else if (w[0] == "skip-ahead")
        store_->skip({number(w[1])});
      else if (w[0] == "garbage")
        raw = Bytes::copy(w[1]);
      else if (w[0] == "from") {
        t.origin = {w[1], number(w[2])};
        t.sequence = {number(w[3])};
      } else if (!add_precondition(t, w) && !add_record(t, w) && !add_write(t, w)) {
        return "cannot read: " + line + "\n";
      }
    }
    if (raw.empty()) {
      const auto bytes = log::encode(t);
      if (!bytes) return "not proposed: " + bytes.status().to_string() + "\n";
      raw = *bytes;
    }
    const auto entry = log::encode_entry(epoch_, wall_from_unix_ns(1), {&raw, 1});
    log_.push_back(*entry);
    return print(apply_next());
  }

 private:
  static std::string print(const Applied& applied) {
    std::string out;
    for (const auto& one : applied.outcomes) {
      const auto& o = one.outcome;
      if (o.committed())
        out += o.first > o.last ? "committed"
                                : fmt::format("committed {}..{}", o.first.value, o.last.value);
      else
        out += fmt::format("refused: {} (part {}, have {})", to_string(o.refusal), o.part, o.have);
      out += one.repeated ? ", as recorded\n" : "\n";
    }
    if (applied.outcomes.empty()) out += "nothing applied\n";
    for (const auto& c : applied.changes)
      out += fmt::format("  {} {} {}\n", c.revision.value,
                         c.after ? (c.before ? "modified" : "added") : "deleted",
                         (c.after ? c.after : c.before)->key);
    for (const auto& c : applied.compacted)
      out += fmt::format("  compacted {}\n", c.change.revision.value);
    if (applied.must_rebuild) out += "  must rebuild\n";
    return out;
  }

  std::string show(const Words& w) const {
    const auto s = store_->snapshot();
    if (w[1] == "all") {
      std::string out = fmt::format("revision {} horizon {}\n", s.revision().value,
                                    store_->window().horizon().value);
      s.scan("", "", [&](const ObjectPtr& o) {
        out += fmt::format("{} uid {} revision {} created {}: {}\n", o->key, o->uid,
                           o->revision.value, o->created.value, body_of(*o).view());
        return true;
      });
      return out;
    }
    if (w[1] == "index") {
      std::string out;
      s.by_index(w[2], w[3], [&](const ObjectPtr& o) {
        out += o->key + "\n";
        return true;
      });
      return out;
    }
    if (w[1] == "shard")
      return fmt::format("{} on {}\n", s.shard_epoch(w[2]).value, s.shard_host(w[2]));
    if (w[1] == "node") return fmt::format("{}\n", s.node_epoch(w[2]).value);
    if (w[1] == "placement") return fmt::format("{}\n", s.placement_sequence(w[2]));
    if (w[1] == "counter") return fmt::format("{}\n", s.counter(w[2]));
    if (w[1] == "claim") return fmt::format("'{}'\n", s.claim_holder(w[2], w[3]));
    if (w[1] == "origin") return fmt::format("{}\n", s.origin_instance(w[2]));
    if (w[1] == "level") return fmt::format("{}\n", s.feature_level());
    return "cannot show " + w[1] + "\n";
  }

  Applied apply_next() {
    const auto index = store_->applied().next();
    auto applied = store_->apply(index, Term{1}, log_[index.value - 1]);
    EXPECT_TRUE(state_->write(applied).ok());
    return applied;
  }

  // Returns what a watch that has seen everything up to `after` gets next.
  std::string watch(Revision after) const {
    const auto read = store_->window().changes_since(after, "");
    if (!read) return read.status().to_string() + "\n";
    std::string out;
    for (const auto& c : read->changes)
      out += fmt::format("{} {} {}\n", c.revision.value,
                         c.after ? (c.before ? "modified" : "added") : "deleted",
                         (c.after ? c.after : c.before)->key);
    return out + fmt::format("through {}\n", read->through.value);
  }

  // The process dies. The flushed state is loaded again, and the remaining entries are applied from
  // the log.
  std::string kill() {
    state_.reset();
    disk_.crash();
    state_ = std::make_unique<StateStore>(disk_.open());
    auto content = state_->load();
    if (!content) return content.status().to_string() + "\n";
    store_ = std::make_unique<Store>();
    store_->load(*std::move(content));
    const auto found = store_->applied().value;
    const auto revision = store_->snapshot().revision().value;
    while (store_->applied().value < log_.size()) apply_next();
    return fmt::format("flushed up to entry {} revision {}, then revision {} horizon {}\n", found,
                       revision, store_->snapshot().revision().value,
                       store_->window().horizon().value);
  }

  engine::MemoryDisk disk_{engine::Durability::state};
  std::unique_ptr<StateStore> state_ = std::make_unique<StateStore>(disk_.open());
  std::unique_ptr<Store> store_ = std::make_unique<Store>();
  std::vector<Bytes> log_;
  ClusterEpoch epoch_{1};
};

TEST(Apply, stories_have_the_expected_results) {
  EXPECT_EQ(golden::check_stories<Story>("testdata"), "");
}

}  // namespace
}  // namespace shoal::store
