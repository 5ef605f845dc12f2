#include "tools/chaos/workload/probe.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <set>

#include "schema/base/text.hpp"
#include "schema/cel/time_text.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t probe_bytes_max = 4096;
constexpr Duration every_min = 50ms, probe_time_max = 1h;
constexpr const char* conditions_help =
    "the conditions are gap<2s, errors<1%, p99<200ms (or another percentile) and latency<1s, and "
    "the settings are every=250ms and timeout=1s";

Status refuse(std::string why) {
  return {Code::bad_request, std::move(why)};
}

// Returns the share that a percentage above 0 and up to 100 stands for. The text has no "%".
std::optional<double> share_of_percentage(std::string_view text) {
  double percent = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), percent);
  if (error != std::errc() || end != text.end()) return std::nullopt;
  if (percent > 0 && percent <= 100) return percent / 100;
  return std::nullopt;
}

Result<Duration> probe_time(std::string_view word, std::string_view value) {
  const Duration time(cel::parse_duration(value).value_or(cel::Duration()).nanos);
  if (time > 0s && time <= probe_time_max) return time;
  return refuse(fmt::format("'{}' needs a time above 0 and up to 1h, such as 2s or 200ms", word));
}

// Returns the share that a name such as p99.9 stands for.
std::optional<double> latency_share_of(std::string_view name) {
  if (name == "latency") return 1;
  if (!name.starts_with('p')) return std::nullopt;
  return share_of_percentage(name.substr(1));
}

std::string_view condition_name(std::string_view word) {
  return word.substr(0, word.find_first_of("<>="));
}

bool is_known_condition(std::string_view name) {
  return name == "gap" || name == "errors" || name == "every" || name == "timeout" ||
         latency_share_of(name);
}

// A command may end with arguments such as `limit=3` or `<input`. But `gapp<2s` is a mistake.
bool looks_like_condition(std::string_view word) {
  const auto name = condition_name(word);
  if (name.empty() || name.size() == word.size()) return false;
  if (!std::ranges::all_of(name, [](unsigned char c) { return std::isalnum(c) || c == '.'; }))
    return false;
  if (is_known_condition(name)) return true;

  const auto rest = word.substr(name.size());
  return rest.size() > 1 && rest[0] == '<' && rest[1] >= '0' && rest[1] <= '9';
}

Status read_errors(std::string_view word, std::string_view value, Probe& probe) {
  if (value.ends_with('%')) probe.errors = share_of_percentage(value.substr(0, value.size() - 1));
  if (!probe.errors)
    return refuse(
        fmt::format("'{}' needs a percentage above 0, such as errors<1%; a probe without "
                    "conditions allows no errors",
                    word));
  return {};
}

// Reads a word such as gap<2s. `given` has the kinds of conditions that were read before.
Status read_condition(std::string_view word, Probe& probe, std::set<std::string_view>& given) {
  const auto name = condition_name(word);
  if (!is_known_condition(name) || name.size() == word.size())
    return refuse(fmt::format("'{}' is not understood; {}", word, conditions_help));

  const char sign = name == "every" || name == "timeout" ? '=' : '<';
  const auto value = word.substr(name.size() + 1);
  if (word[name.size()] != sign || value.starts_with('='))
    return refuse(fmt::format("write '{}{}' in place of '{}'", name, sign,
                              word.substr(0, word.find_first_not_of("<>=", name.size()))));

  const auto share = latency_share_of(name);
  const std::string_view kind = share ? std::string_view("latency") : name;
  if (given.contains(kind))
    return refuse(fmt::format("it has more than one '{}'; use a second probe", kind));
  given.insert(kind);

  if (name == "errors") return read_errors(word, value, probe);
  SHOAL_ASSIGN(const Duration time, probe_time(word, value));
  if (name == "gap") probe.gap = time;
  if (name == "every") probe.every = time;
  if (name == "timeout") probe.timeout = time;
  if (share) {
    probe.latency = time;
    probe.latency_share = *share;
  }
  return {};
}

// Reads HOST[:PORT], where HOST may be an IPv6 address in brackets.
Status read_host_and_port(std::string_view host, Probe& probe) {
  if (host.find('@') != host.npos)
    return refuse("a URL must not contain credentials, because the report shows it; use a command");

  const size_t colon = host.rfind(':');
  if (colon != host.npos && !host.ends_with(']')) {
    probe.port = parse_integer<uint16_t>(host.substr(colon + 1)).value_or(0);
    if (probe.port == 0) return refuse("the port must be a number from 1 to 65535");
    host = host.substr(0, colon);
  }

  const bool ipv6 = host.starts_with('[') && host.ends_with(']');
  probe.host = to_lower(ipv6 ? host.substr(1, host.size() - 2) : host);
  const auto allowed = [&](unsigned char c) {
    return std::isalnum(c) || c == '.' || c == '-' || (ipv6 && c == ':');
  };
  if (probe.host.empty() || !std::ranges::all_of(probe.host, allowed) || probe.host[0] == '.')
    return refuse("the URL needs a host, such as http://web/ or http://web.shop:8080/");
  return {};
}

Status read_url(std::string_view url, Probe& probe) {
  const auto scheme = to_lower(url.substr(0, url.find("://")));
  if (scheme != "http" && scheme != "https" && scheme != "tcp")
    return refuse(
        "a URL must begin with http://, https:// or tcp://; use a command for other protocols");
  probe.tls = scheme == "https";
  probe.tcp = scheme == "tcp";

  url.remove_prefix(url.find("://") + std::string_view("://").size());
  url = url.substr(0, url.find('#'));
  const auto host = url.substr(0, url.find_first_of("/?"));
  probe.path = url.substr(host.size());
  if (!probe.path.starts_with('/')) probe.path.insert(0, "/");
  if (probe.tcp && probe.path != "/") return refuse("a URL with tcp:// has no path");
  if (!std::ranges::all_of(url, [](char c) { return c > ' ' && c < 0x7f; }))
    return refuse("the URL contains a character that must be percent-encoded");
  return read_host_and_port(host, probe);
}

// Sets the defaults of `every` and `timeout`, and checks that all times fit together.
Status complete_times(Probe& probe) {
  const bool url = probe.command.empty();
  if (probe.every == 0s) {
    probe.every = url ? 250ms : 500ms;
    if (probe.gap) probe.every = std::clamp(*probe.gap / 4, every_min, probe.every);
  }
  if (probe.timeout == 0s)
    probe.timeout = std::max<Duration>(url ? 1s : 5s, 2 * probe.latency.value_or(0s));

  if (probe.every < every_min) return refuse("'every' must be at least 50ms");
  if (probe.gap && *probe.gap <= probe.every)
    return refuse("'gap' must be longer than 'every', which is at least 50ms");
  if (probe.latency && *probe.latency >= probe.timeout)
    return refuse("the limit of the latency must be below 'timeout'");
  return {};
}

Status read_probe(std::string_view text, Probe& probe) {
  constexpr std::string_view spaces = " \t\n";
  if (text.find('\0') != text.npos) return refuse("it contains a NUL character");

  // A first word such as URL=http://web/ or ./check?http://web/ begins a command.
  const auto first = text.substr(0, text.find_first_of(spaces));
  const size_t scheme = first.find("://");
  const bool url = scheme != first.npos && first.find_first_of("=/") > scheme;

  // Take conditions from the end. After a URL, every word must be one.
  std::set<std::string_view> given;
  while (!text.empty()) {
    const size_t begin = text.find_last_of(spaces) + 1;  // 0 if there is no space
    const auto word = text.substr(begin);
    const bool is_condition = url ? begin > 0 : looks_like_condition(word);
    if (!is_condition) break;
    SHOAL_TRY(read_condition(word, probe, given));
    text = trim(text.substr(0, begin));
  }
  if (text.empty()) return refuse("it needs a URL or a command, as in 'http://web/ gap<2s'");

  if (url) {
    SHOAL_TRY(read_url(text, probe));
  } else {
    probe.command = text;
  }
  return complete_times(probe);
}

}  // namespace

Result<Probe> parse_probe(std::string_view text) {
  if (text.size() > probe_bytes_max)
    return refuse(fmt::format("a probe has more than {} bytes; use a script", probe_bytes_max));
  Probe probe;
  probe.text = trim(text);
  const Status read = read_probe(trim(text), probe);
  if (!read.ok())
    return refuse(fmt::format("the probe '{}' is wrong: {}", probe.text, read.message()));
  return probe;
}

}  // namespace shoal::chaos
