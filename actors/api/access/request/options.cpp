#include "actors/api/access/request/options.hpp"

#include <algorithm>
#include <charconv>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/access/request/query.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::api {
namespace {

const ResourceName list_options_name{"meta.k8s.io", "ListOptions", "ListOptions"};

Cause not_supported(std::string field, std::string_view value, std::string_view supported) {
  return {"FieldValueNotSupported",
          "Unsupported value: \"" + std::string(value) +
              "\": supported values: " + std::string(supported),
          std::move(field)};
}

constexpr const char* match_field = "resourceVersionMatch";

Cause match_is_forbidden(std::string_view when) {
  return field_forbidden(match_field, "resourceVersionMatch " + std::string(when));
}

// These two check which combinations of resourceVersion, resourceVersionMatch, continue and
// sendInitialEvents are allowed.
std::vector<Cause> check_list(const ListOptions& o, std::string_view match, bool names_events) {
  std::vector<Cause> causes;
  if (!match.empty()) {
    if (o.resource_version.empty())
      causes.push_back(match_is_forbidden("is forbidden unless resourceVersion is provided"));
    if (!o.continue_token.empty())
      causes.push_back(match_is_forbidden("is forbidden when continue is provided"));
    if (o.match == VersionMatch::unset)
      causes.push_back(not_supported(match_field, match, R"("Exact", "NotOlderThan", "")"));
    if (o.match == VersionMatch::exact && o.resource_version == "0")
      causes.push_back(match_is_forbidden(R"("exact" is forbidden for resourceVersion "0")"));
  }
  if (names_events)
    causes.push_back(
        field_forbidden("sendInitialEvents", "sendInitialEvents is forbidden for list"));
  return causes;
}

std::vector<Cause> check_watch(const ListOptions& o, std::string_view match, bool names_events) {
  std::vector<Cause> causes;
  if (names_events && o.match != VersionMatch::not_older_than)
    causes.push_back(field_forbidden(
        match_field, "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan"));
  if (!match.empty() && !names_events)
    causes.push_back(
        match_is_forbidden("is forbidden for watch unless sendInitialEvents is provided"));
  if (!match.empty() && o.match != VersionMatch::not_older_than)
    causes.push_back(not_supported(match_field, match, R"("NotOlderThan")"));
  // A watch without a version implies a match.
  const bool any_version = o.resource_version.empty() || o.resource_version == "0";
  if (!o.continue_token.empty() && (!match.empty() || (any_version && !names_events)))
    causes.push_back(match_is_forbidden("is forbidden when continue is provided"));
  return causes;
}

}  // namespace

Result<uint64_t> parse_version(std::string_view text) {
  uint64_t value = 0;
  if (text.empty()) return value;
  auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size())
    return Status(Code::internal, "resourceVersion: Invalid value: \"" + std::string(text) +
                                      "\": strconv.ParseUint: parsing \"" + std::string(text) +
                                      "\": invalid syntax");
  return value;
}

Result<ListOptions> list_options(const Query& query, bool watch) {
  ListOptions o;
  o.label_selector = query_value(query, "labelSelector");
  o.field_selector = query_value(query, "fieldSelector");
  o.continue_token = query_value(query, "continue");
  o.resource_version = query_value(query, "resourceVersion");
  o.watch = watch;
  o.bookmarks = query_flag(query, "allowWatchBookmarks").value_or(false);
  const auto initial_events = query_flag(query, "sendInitialEvents");
  o.send_initial_events = initial_events.value_or(false);
  SHOAL_ASSIGN(const auto limit, query_integer(query, "limit"));
  o.limit = limit.value_or(0);
  SHOAL_ASSIGN(o.timeout_s, query_integer(query, "timeoutSeconds"));
  if (o.timeout_s) o.timeout_s = std::min<int64_t>(*o.timeout_s, INT32_MAX);  // must fit a Duration
  const std::string_view match = query_value(query, match_field);
  if (match == "Exact") o.match = VersionMatch::exact;
  if (match == "NotOlderThan") o.match = VersionMatch::not_older_than;
  auto causes = (watch ? check_watch : check_list)(o, match, initial_events.has_value());
  if (!causes.empty()) return invalid(list_options_name, "", std::move(causes));
  if (const auto version = parse_version(o.resource_version); !version.ok())
    return watch ? version.status()
                 : bad_request("invalid resource version: " + version.status().message());
  // Version 0 means any available version, and ignores the limit.
  if (o.resource_version == "0") o.limit = 0;
  if (!o.continue_token.empty() && !o.resource_version.empty() && o.resource_version != "0")
    return bad_request("specifying resource version is not allowed when using continue");
  // A paged list that names a version reads exactly this version.
  if (!watch && o.limit > 0 && !o.resource_version.empty() && o.match == VersionMatch::unset)
    o.match = VersionMatch::exact;
  return o;
}

namespace {

// The name of the options' type in errors.
std::string_view options_kind(Verb verb) {
  if (verb == Verb::patch) return "PatchOptions";
  return verb == Verb::update ? "UpdateOptions" : "CreateOptions";
}

void check_field_manager(std::string_view name, std::vector<Cause>& causes) {
  if (name.size() > field_manager_max_bytes)
    causes.push_back(
        {"FieldValueTooLong",
         "Too long: may not be more than " + std::to_string(field_manager_max_bytes) + " bytes",
         "fieldManager"});
  for (size_t i = 0; i < name.size(); ++i) {
    if (is_printable(name[i])) continue;
    constexpr std::string_view digits = "0123456789ABCDEF";
    const auto code = static_cast<unsigned char>(name[i]);
    causes.push_back(field_invalid("fieldManager", json::print(json::Value(name)),
                                   std::string("invalid character U+00") + digits[code / 16] +
                                       digits[code % 16] + " (at position " + std::to_string(i) +
                                       ")"));
  }
}

}  // namespace

Result<WriteOptions> write_options(const Query& query, Verb verb, bool applies) {
  WriteOptions o;
  std::vector<Cause> causes;
  o.field_manager = query_value(query, "fieldManager");
  o.force = query_flag(query, "force").value_or(false);
  if (applies && o.field_manager.empty())
    causes.push_back(field_required("fieldManager", "is required for apply patch"));
  if (verb == Verb::patch && !applies && query_has(query, "force"))
    causes.push_back(field_forbidden("force", "may not be specified for non-apply patch"));
  check_field_manager(o.field_manager, causes);
  const auto dry_run = query_values(query, "dryRun");
  check_dry_run(dry_run, causes);
  o.dry_run = !dry_run.empty();
  const auto validation = query_value(query, "fieldValidation");
  if (validation == "Ignore")
    o.field_validation = FieldValidation::ignore;
  else if (validation == "Strict")
    o.field_validation = FieldValidation::strict;
  else if (!validation.empty() && validation != "Warn")
    causes.push_back(
        not_supported("fieldValidation", validation, "\"\", \"Ignore\", \"Strict\", \"Warn\""));
  if (causes.empty()) return o;
  const std::string kind(options_kind(verb));
  return invalid({"meta.k8s.io", kind, kind}, "", std::move(causes));
}

}  // namespace shoal::api
