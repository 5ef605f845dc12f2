#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "schema/base/files.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "tools/chaos/plan/fields.hpp"
#include "tools/sdk/scenario/scenario.hpp"

namespace shoal::scenario {
namespace {

using chaos::YamlFields;
using Verb = Step::Verb;

constexpr size_t steps_max = 200;
constexpr Duration wait_max = 7 * 24h;

// The fields that an object must have besides its kind.
enum class Needs : uint8_t { nothing, name, name_and_version };

struct Form {
  std::string key;
  Verb verb;
  Needs needs;
  std::vector<std::string_view> options;
};

const std::vector<Form>& forms() {
  static const std::vector<Form> all = {
      {"apply", Verb::apply, Needs::name_and_version, {"settle"}},
      {"patch", Verb::patch, Needs::name, {"settle"}},
      {"status", Verb::status, Needs::name, {"settle"}},
      {"delete", Verb::remove, Needs::name, {"settle", "cascade"}},
      {"expect", Verb::expect, Needs::nothing, {"count", "within"}},
      {"absent", Verb::expect, Needs::nothing, {"within"}},
      {"wait", Verb::wait, Needs::nothing, {}},
      {"report", Verb::report, Needs::nothing, {"settle"}},
  };
  return all;
}

std::string lack_of(const Object& object, Needs needs) {
  if (object.kind().empty()) return "each object needs a kind";
  if (needs != Needs::nothing && object.name().empty())
    return "the " + object.kind() + " needs metadata.name";
  if (needs == Needs::name_and_version && object.api_version().empty())
    return object.title() + " needs an apiVersion";
  return "";
}

Result<json::Array> objects_in_file(const std::string& name, const ReadFile& read_file) {
  SHOAL_ASSIGN(const auto text, read_file(name));
  auto documents = yaml::parse_all(text);
  if (documents.ok()) return documents;
  return Status(Code::bad_request, name + ": " + documents.status().message());
}

// The value of the key is an object, the name of a file, or a list of these.
Status read_objects(const YamlFields& fields, const std::string& key, Needs needs,
                    const ReadFile& read_file, std::vector<Object>& into) {
  const json::Value* value = fields.value().find(key);
  if (!value) return {};
  for (const auto& entry : value->is_array() ? value->elements() : json::Array(1, *value)) {
    auto trees = entry.is_text() ? objects_in_file(entry.text(), read_file)
                                 : Result<json::Array>(json::Array(1, entry));
    if (!trees.ok()) return fields.error(key, trees.status().message());
    for (auto& tree : *trees) {
      into.push_back({std::move(tree)});
      if (const auto lack = lack_of(into.back(), needs); !lack.empty())
        return fields.error(key, key + ": " + lack);
    }
  }
  return into.empty() ? fields.error(key, key + " needs at least one object") : Status();
}

Status read_report(const YamlFields& fields, Step& step) {
  SHOAL_TRY(fields.allow_only("a report", {"actor", "value"}));
  SHOAL_TRY(fields.read("actor", step.actor));
  step.report = json::at(fields.value(), "value");
  if (split_at(step.actor, '/').size() > 1 && !step.report.is_null()) return {};
  return fields.error("actor", "a report needs an actor (NAMESPACE/OBJECT/NAME) and a value");
}

Status read_options(const YamlFields& fields, Step& step) {
  SHOAL_TRY(fields.read("settle", step.settle));
  SHOAL_TRY(fields.read("cascade", step.cascade));
  if (step.cascade != "background" && step.cascade != "foreground" && step.cascade != "orphan")
    return fields.error("cascade", "cascade must be background, foreground or orphan");
  std::optional<uint64_t> count;
  SHOAL_TRY(fields.read("count", count, 0, 100'000));
  step.count = fields.has("absent") ? std::optional<uint64_t>(0) : count;
  SHOAL_TRY(fields.read("within", step.duration, 1ms, wait_max));
  return fields.read("wait", step.duration, 1ms, wait_max);
}

Result<Step> read_step(const YamlFields& fields, const ReadFile& read_file) {
  const auto form = std::ranges::find_if(forms(), [&](const Form& f) { return fields.has(f.key); });
  if (form == forms().end())
    return fields.error("",
                        "a step must be one of apply, patch, status, delete, expect, absent, wait "
                        "and report");
  auto keys = form->options;
  keys.insert(keys.begin(), form->key);
  SHOAL_TRY(fields.allow_only("the step " + form->key, keys));
  Step step;
  step.verb = form->verb;
  SHOAL_TRY(read_options(fields, step));
  if (step.verb == Verb::report) SHOAL_TRY(read_report(fields.child("report"), step));
  if (step.verb == Verb::report || step.verb == Verb::wait) return step;
  SHOAL_TRY(read_objects(fields, form->key, form->needs, read_file, step.objects));
  for (const auto& object : step.objects) {
    const bool has_status = object.tree.find("status") != nullptr;
    if (step.verb == Verb::status && !has_status)
      return fields.error("status", "status: " + object.title() + " needs the field status");
    if (step.verb == Verb::patch && has_status)
      return fields.error("patch", "a patch does not change the status; use the step status");
  }
  return step;
}

Result<ActorRule> read_rule(const YamlFields& fields) {
  SHOAL_TRY(fields.allow_only("a rule for actors", {"type", "config", "report", "outside"}));
  ActorRule rule;
  SHOAL_TRY(fields.read("type", rule.type));
  if (rule.type.empty()) return fields.error("", "a rule for actors needs a type");
  rule.config = json::at(fields.value(), "config");
  rule.report = json::at(fields.value(), "report");
  std::string outside;
  SHOAL_TRY(fields.read("outside", outside));
  using enum ActorRule::Outside;
  rule.outside = outside == "creates"   ? creates
                 : outside == "removes" ? removes
                 : outside == "nothing" ? nothing
                                        : unknown;
  if (outside.empty() || rule.outside != unknown) return rule;
  return fields.error("outside", "outside must be creates, removes or nothing");
}

Result<Ignored> read_ignored(const YamlFields& fields) {
  SHOAL_TRY(fields.allow_only("an entry of ignore", {"kind", "field"}));
  Ignored ignored;
  SHOAL_TRY(fields.read("kind", ignored.kind));
  SHOAL_TRY(fields.read("field", ignored.field));
  if (ignored.kind.empty()) return fields.error("", "an entry of ignore needs a kind");
  return ignored;
}

template <class T, class Read>
Status read_each(const YamlFields& fields, const std::string& key, Read read,
                 std::vector<T>& into) {
  if (!fields.has(key)) return {};
  SHOAL_ASSIGN(const auto entries, fields.list(key));
  for (const auto& entry : entries) {
    SHOAL_ASSIGN(T item, read(entry));
    into.push_back(std::move(item));
  }
  return {};
}

Result<ExecRule> read_exec_rule(const YamlFields& fields) {
  SHOAL_TRY(fields.allow_only("a rule for exec", {"command", "stdout", "exitCode"}));
  ExecRule rule;
  std::optional<uint64_t> code;
  SHOAL_TRY(fields.read("command", rule.command));
  SHOAL_TRY(fields.read("stdout", rule.output));
  SHOAL_TRY(fields.read("exitCode", code, 0, 255));
  rule.exit_code = static_cast<int>(code.value_or(0));
  return rule;
}

Status read_environment(const YamlFields& fields, std::vector<std::string>& into) {
  const json::Value* env = fields.value().find("env");
  if (!env) return {};
  if (!env->is_object()) return fields.error("env", "env must be a map of names and values");
  for (const auto& [name, value] : env->members()) {
    if (!value.is_text()) return fields.error("env", "put the value of " + name + " in quotes");
    into.push_back(name + "=" + value.text());
  }
  return {};
}

Status read_operator(const YamlFields& fields, OperatorSetup& setup) {
  SHOAL_TRY(fields.allow_only("the section operator", {"env", "exec", "nodes"}));
  std::optional<uint64_t> nodes;
  SHOAL_TRY(fields.read("nodes", nodes, 1, 100));
  setup.nodes = nodes.value_or(setup.nodes);
  SHOAL_TRY(read_each(fields, "exec", read_exec_rule, setup.exec));
  return read_environment(fields, setup.environment);
}

Status read_outside(const YamlFields& fields, OutsideSetup& setup) {
  SHOAL_TRY(fields.allow_only("the section outside", {"command", "env", "kinds", "reset"}));
  SHOAL_TRY(fields.read("command", setup.command));
  SHOAL_TRY(fields.read("reset", setup.reset));
  SHOAL_TRY(read_environment(fields, setup.environment));
  if (!fields.has("kinds")) return {};
  const YamlFields kinds = fields.child("kinds");
  if (!kinds.value().is_object())
    return fields.error("kinds", "kinds must be a map, such as {CloudBucket: /buckets}");
  for (const auto& [kind, request] : kinds.value().members())
    SHOAL_TRY(kinds.read(kind, setup.kinds[kind]));
  if (setup.command.empty() && setup.reset.empty())
    return fields.error("kinds", "without a command, the section outside needs a reset");
  return {};
}

}  // namespace

Result<Scenario> parse(std::string_view text, const ReadFile& read_file) {
  SHOAL_ASSIGN(const auto tree, yaml::parse(text));
  const YamlFields fields(text, tree);
  SHOAL_TRY(fields.allow_only("a scenario", {"steps", "given", "actors", "keeps", "ignore",
                                             "operator", "outside", "skip"}));
  Scenario made;
  SHOAL_TRY(read_objects(fields, "given", Needs::name_and_version, read_file, made.given));
  SHOAL_TRY(read_objects(fields, "keeps", Needs::nothing, read_file, made.keeps));
  const auto step = [&](const YamlFields& entry) { return read_step(entry, read_file); };
  SHOAL_TRY(read_each(fields, "steps", step, made.steps));
  SHOAL_TRY(read_each(fields, "actors", read_rule, made.actors));
  SHOAL_TRY(read_each(fields, "ignore", read_ignored, made.ignore));
  if (fields.has("operator"))
    SHOAL_TRY(read_operator(fields.child("operator"), made.operator_setup));
  if (fields.has("outside"))
    SHOAL_TRY(read_outside(fields.child("outside"), made.outside.emplace()));
  SHOAL_TRY(fields.read("skip", made.skip));
  if (made.steps.empty() || made.steps.size() > steps_max)
    return fields.error("steps", fmt::format("a scenario needs 1 to {} steps", steps_max));
  for (size_t i = 0; i < made.steps.size(); ++i) made.steps[i].number = i + 1;
  return made;
}

Result<Scenario> load(const std::string& path) {
  const auto text = read_whole_file(path);
  if (!text.ok())
    return Status(Code::bad_request, "cannot read the scenario " + text.status().message());
  auto parsed = parse(*text, [&](const std::string& name) {
    return read_whole_file((std::filesystem::path(path).parent_path() / name).string());
  });
  if (!parsed.ok()) return Status(Code::bad_request, path + ": " + parsed.status().message());
  parsed->folder = std::filesystem::absolute(path).parent_path();
  return parsed;
}

}  // namespace shoal::scenario
