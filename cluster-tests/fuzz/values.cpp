// The short texts in fields, queries and headers.

#include "actors/api/access/request/negotiate.hpp"
#include "actors/api/rest/continue_token.hpp"
#include "actors/controllers/cronjob/cron_times.hpp"
#include "cluster-tests/fuzz/parser.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/kinds/batch/job_status.hpp"
#include "schema/model/api/int_or_string.hpp"
#include "schema/model/api/quantity.hpp"
#include "schema/model/api/time.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal::fuzz {
namespace {

template <class Value>
bool read_value(std::string_view text) {
  const auto value = Value::parse(text);
  if (!value.ok()) return false;
  if (value->is_zero()) return true;
  const auto again = Value::parse(value->to_string());
  require(again.ok() && *again == *value, "this can be parsed again: " + value->to_string());
  return true;
}

bool read_quantity(std::string_view text) {
  if (!read_value<api::Quantity>(text)) return false;
  const api::Quantity amount = *api::Quantity::parse(text);
  require((amount + amount - amount) == amount, "sums of quantities are exact");
  require(amount.sign() <= 0 || amount.milli_value() >= amount.value(), "rounding keeps the order");
  return true;
}

bool read_percentage(std::string_view text) {
  return api::IntOrString(std::string(text)).scaled(INT32_MAX, api::Rounding::up).has_value();
}

bool read_label_selector(std::string_view text) {
  const auto selector = schema::LabelSelector::parse(text);
  if (!selector.ok()) return false;
  selector->matches({{"a", "b"}, {"g", "2"}});
  const auto again = schema::LabelSelector::parse(selector->to_string());
  require(again.ok() && again->requirements() == selector->requirements(),
          "a selector can be printed and parsed again");
  return true;
}

bool read_field_selector(std::string_view text) {
  const auto selector = schema::FieldSelector::parse(text);
  return selector.ok() && selector->check({"metadata.name", "a"}).ok();
}

bool read_cron_schedule(std::string_view text) {
  const auto times = controllers::CronTimes::of(std::string(text), "Europe/Berlin");
  if (!times.ok()) return false;
  const WallTime now(std::chrono::seconds(1'800'000'000));
  const auto next = times->next(now);
  require(!next || *next > now, "the next run is in the future");
  const auto latest = times->latest(now - std::chrono::hours(24), now);
  require(!latest || *latest <= now, "the latest run is in the past");
  return true;
}

bool read_job_indexes(std::string_view text) {
  const auto spans = parse_index_spans(text, INT32_MAX);
  if (!spans.ok()) return false;
  int64_t previous = -1;
  for (const IndexSpan& span : *spans) {
    require(previous < span.first && span.first <= span.last, "indexes ascend");
    previous = span.last;
  }
  return true;
}

bool read_continue_token(std::string_view text) {
  (void)api::parse_continue(text);
  const auto token = api::parse_continue(encode_base64url(text));
  if (!token.ok()) return false;
  // The server prints only names of objects, which are valid UTF-8.
  if (token->after.empty() || token->after.ends_with('\xff')) return true;
  const auto again = api::parse_continue(api::print_continue(*token));
  require(again.ok() && again->revision == token->revision && again->after == token->after,
          "a continue token can be printed and parsed again");
  return true;
}

Texts continue_token_seeds() {
  const std::string token = api::print_continue({Revision{7}, "default/a"});
  return {token, *decode_base64url(token)};
}

bool read_base64(std::string_view text) {
  const auto url = decode_base64url(text);
  require(!url.ok() || encode_base64url(*url) == text, "only canonical base64url is accepted");
  require(*decode_base64(encode_base64(text)) == text, "base64 can be reversed");
  return decode_base64(text).ok();
}

bool read_ipv4(std::string_view text) {
  const auto address = parse_ipv4(text);
  require(!address || print_ipv4(*address) == text, "an address has only one form");
  const auto range = parse_ipv4_range(text);
  require(!range || parse_ipv4_range(range->to_string()) == range, "a range can be parsed again");
  return address || range;
}

bool read_media_type(std::string_view text) {
  (void)api::body_media(text);
  (void)api::patch_type(text);
  return api::negotiate_accept(text, text.size() % 2 == 0, {.list = true}).ok();
}

}  // namespace

Parsers value_parsers() {
  return {
      {"values/quantity", read_quantity, written({"100m", "1.5Gi", "-2e3", "9223372036854775807"})},
      {"values/time", read_value<api::Time>, written({"2026-01-02T03:04:05.6+01:00"})},
      {"values/micro-time", read_value<api::MicroTime>, written({"2026-01-02T03:04:05.000006Z"})},
      {"values/duration", read_value<api::Duration>, written({"1h30m", "-1.5s", "2562047h1ns"})},
      {"values/percentage", read_percentage, written({"25%"})},
      {"values/labels", read_label_selector, written({"a=b,c in (d,e),!f", "a.io/b!=c,g>1"})},
      {"values/fields", read_field_selector, written({R"(metadata.name==a\,b,a!=c)"})},
      {"values/cron", read_cron_schedule, written({"*/5 1-3,7 ? JAN-mar sun", "@every 2h30m"})},
      {"values/job-indexes", read_job_indexes, written({"1,3-5"})},
      {"values/continue", read_continue_token, continue_token_seeds},
      {"values/base64", read_base64, written({"YWJj\nZA==", "YW-_"})},
      {"values/ipv4", read_ipv4, written({"10.0.0.7", "10.96.0.0/16"})},
      {"values/media-type", read_media_type,
       written({"application/json;as=Table;v=v1;g=meta.k8s.io, */*;q=0.8",
                "application/apply-patch+yaml; charset=utf-8"})}};
}

}  // namespace shoal::fuzz
