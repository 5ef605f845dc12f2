#include "schema/apply/apply.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "schema/apply/last_applied.hpp"
#include "schema/apply/type_rules.hpp"
#include "schema/base/golden/golden.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/model/descriptor/box.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::apply {
namespace {

using json::Value;

Value tree_of(const schema::Box& box) {
  json::Writer out;
  schema::encode_json(box.type(), box.get(), out);
  return *json::parse(out.view());
}

schema::Box box_of(const schema::Struct& type, const Value& tree) {
  schema::Box box(type);
  const Status status = schema::decode_json_tree(tree, type, box.get());
  EXPECT_TRUE(status.ok()) << status.to_string();
  return box;
}

// Only one version, so nothing has to be converted.
class OneVersion final : public Versions {
 public:
  explicit OneVersion(const schema::Kind& kind) : kind_(kind) {}
  std::optional<Rule> rule(std::string_view api_version) const override {
    if (api_version != kind_.api_version) return std::nullopt;
    return rule_of(*kind_.structure);
  }
  Result<Value> convert(const Value&, std::string_view, std::string_view) const override {
    return Status(Code::internal, "there is only one version");
  }

 private:
  const schema::Kind& kind_;
};

// One object, written by several clients. Each command takes one second.
class Story {
 public:
  std::string run(const std::string& command, const std::string& name, const std::string& json) {
    ++now_s_;
    if (command == "kind") return begin(name, json);
    const auto parsed = json::parse(json);
    EXPECT_TRUE(parsed.ok()) << json;
    if (command == "update") return update(name, *parsed);
    return apply(name, *parsed, command == "force");
  }

 private:
  std::string begin(const std::string& api_version, const std::string& name) {
    const size_t slash = api_version.find('/');
    const bool core = slash == std::string::npos;
    kind_ = find_kind_by_name(core ? "" : api_version.substr(0, slash),
                              core ? api_version : api_version.substr(slash + 1), name);
    EXPECT_NE(kind_, nullptr) << api_version << " " << name;
    live_ = {tree_of(schema::Box(*kind_->structure)), {}};
    return "";
  }

  api::Time now() const { return api::Time::from_unix_s(now_s_); }

  std::string update(const std::string& name, const Value& next) {
    const auto& type = *kind_->structure;
    const schema::Box before = box_of(type, live_.object), after = box_of(type, next);
    const Changes changes = compare(type, before.get(), after.get());
    const Changes of_trees = compare(rule_of(type), tree_of(before), tree_of(after));
    EXPECT_EQ(print_fields(changes.added), print_fields(of_trees.added));
    EXPECT_EQ(print_fields(changes.modified), print_fields(of_trees.modified));
    EXPECT_EQ(print_fields(changes.removed), print_fields(of_trees.removed));
    live_.entries = after_update(std::move(live_.entries), {name, std::string(kind_->api_version)},
                                 now(), [&](std::string_view version) {
                                   return version == kind_->api_version ? &changes : nullptr;
                                 });
    live_.object = tree_of(after);
    return entries();
  }

  std::string apply(const std::string& name, const Value& configuration, bool force) {
    const std::string version(kind_->api_version);
    Request request{{name, version}, configuration, force, {}, {}, true, now()};
    if (name == kubectl)
      request.uncontested = client_side_fields(live_.object, version, rule_of(*kind_->structure));
    auto applied = apply::apply(live_, request, OneVersion(*kind_));
    if (!applied) {
      std::string text = applied.status().message() + "\n";
      for (const Cause& cause : applied.status().details().causes)
        text += "  " + cause.reason + " " + cause.field + ": " + cause.message + "\n";
      return text;
    }
    live_ = std::move(*applied);
    live_.object = tree_of(box_of(*kind_->structure, live_.object));
    return json::print(live_.object) + "\n" + entries();
  }

  std::string entries() const {
    std::string text;
    for (const auto& entry : live_.entries)
      text += entry.manager + " " + entry.operation + " " +
              (entry.time.is_zero() ? "never" : std::to_string(entry.time.unix_s())) + " " +
              entry.fieldsV1.text() + "\n";
    return text;
  }

  const schema::Kind* kind_ = nullptr;
  Managed live_;
  int64_t now_s_ = 0;
};

// Each command is a line with its name and arguments. All but "kind" are followed by a line of
// JSON.
struct Transcript {
  std::string run(const golden::Block& block) {
    std::string result;
    for (size_t i = 0; i < block.lines.size(); ++i) {
      std::string command, name, last;
      std::istringstream(block.lines[i]) >> command >> name >> last;
      if (command != "kind") last = block.lines.at(++i);
      result = story.run(command, name, last);
    }
    return result;
  }
  Story story;
};

TEST(Apply, transcripts_are_as_recorded) {
  EXPECT_EQ(golden::check_stories<Transcript>("testdata"), "");
}

}  // namespace
}  // namespace shoal::apply
