#include "node/ingress/config/request_work.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <charconv>
#include <utility>

#include "node/ingress/config/fair_limit.hpp"

namespace shoal::haproxy {
namespace {

// HAProxy ends itself if a request takes 2 s.
constexpr size_t namespace_work_max = 150'000'000, site_work_max = 500'000'000;
// HAProxy copies the path for each test, and searches all headers or calls Lua for a field.
constexpr size_t path_work = 4000, field_work = 20'000;
constexpr size_t steps_min = 10, steps_max = 10'000;
constexpr size_t short_subject_bytes_max = 256, subject_bytes_max = 4096;

// Returns true if the expression may turn a flag off, as (?-s) does.
bool clears_flags(std::string_view pcre) {
  for (size_t at = 0; (at = pcre.find("(?", at)) != pcre.npos; at += 2)
    if (const size_t end = pcre.find_first_not_of("imsU", at + 2);
        end != pcre.npos && pcre[end] == '-')
      return true;
  return false;
}

// Returns the largest count of the quantifier that begins with "{", or `limit` if that is lower.
size_t repetitions_max(std::string_view quantifier, size_t limit) {
  const size_t comma = quantifier.find_first_not_of("0123456789", 1);
  quantifier.remove_prefix(comma != quantifier.npos && quantifier[comma] == ',' ? comma + 1 : 1);
  size_t count = limit;
  std::from_chars(quantifier.data(), quantifier.data() + quantifier.size(), count);
  return std::min(count, limit);
}

// PCRE2 counts a step only when a repetition has matched. So each alternative with a repetition can
// scan the whole text within one step. The exception is a dot that matches all bytes: PCRE2 jumps
// to the end, and counts each byte that it gives back.
size_t scanned_bytes_per_step(std::string_view pcre, size_t subject_bytes) {
  const bool dots_jump = !clears_flags(pcre);
  size_t in_earlier = 0, in_alternative = 0;
  for (size_t i = 1; i < pcre.size(); ++i) {
    if (pcre[i] == '|')
      in_earlier += std::exchange(in_alternative, 0);
    else if (pcre[i] == '{')
      in_alternative += repetitions_max(pcre.substr(i), subject_bytes - in_alternative);
    else if ((pcre[i] == '*' || pcre[i] == '+') && !(dots_jump && pcre[i - 1] == '.'))
      in_alternative = subject_bytes;
  }
  return in_earlier + in_alternative;
}

// We have measured up to 0.7 ns for a byte of a scan, and 0.9 ns with an upper bound such as {0,n}.
size_t step_work(const routing::Pattern& pattern, size_t subject_bytes) {
  return 2 * pattern.pcre.size() + scanned_bytes_per_step(pattern.pcre, subject_bytes) * 3 / 4;
}

// A lazy repetition, or a repeated dot before other text, needs a step for each byte. Most other
// expressions need only a few steps.
size_t shares_of(const routing::Pattern& pattern) {
  if (!pattern.backtracks) return 0;
  std::string_view text = pattern.pcre;
  text = text.substr(0, text.find_last_not_of(".*+?)$", text.rfind("\\z") - 1));
  for (const char* costly : {".*", ".+", "*?", "+?"})
    if (text.find(costly) != text.npos) return 8;
  return 1;
}

size_t budget_for(const std::vector<SiteWork::Claim>& claims) {
  std::map<std::string_view, size_t> wanted;  // by namespace
  for (const auto& [rule, match, work] : claims)
    wanted[rule->namespace_] += work.shares > 0 ? namespace_work_max : 2 * work.tests;
  std::vector<size_t> demands;
  for (const auto& [name, work] : wanted) demands.push_back(std::min(work, namespace_work_max));
  return std::min(fair_limit(std::move(demands), site_work_max), namespace_work_max);
}

}  // namespace

MatchWork work_of(const routing::Rule& rule, const routing::Match& match) {
  MatchWork line{.tests = path_work};
  const auto add = [&](const routing::Pattern& pattern) {
    line.tests += pattern.backtracks ? steps_min * step_work(pattern, subject_bytes_max)
                                     : pattern.pcre.size();
    line.shares += shares_of(pattern);
  };
  add(match.pattern);
  for (const auto* fields : {&match.headers, &match.query})
    for (const auto& field : *fields) {
      line.tests += field.pattern ? 2 * field_work : field_work;
      add(field.pattern);
    }
  // A match has a line for each backend. Another one tests the negations of its expressions.
  const size_t lines = std::max<size_t>(rule.backends.size(), 1) + (line.shares > 0);
  return {line.tests * lines, line.shares * lines};
}

SiteWork::SiteWork(const std::vector<Claim>& claims) : budget_(budget_for(claims)) {
  std::vector<const Claim*> refused;
  for (const Claim& claim : claims) {
    Account& account = accounts_[claim.rule->namespace_];
    if (account.spent + claim.work.tests > budget_ / 2) {
      refused.push_back(&claim);
      continue;
    }
    account = {account.spent + claim.work.tests, account.shares + claim.work.shares};
    grants_.emplace(claim.match, Grant::lines);
  }
  for (const Claim* claim : refused) {
    size_t& spent = accounts_[claim->rule->namespace_].spent;
    const size_t start_bytes = claim->match->pattern.start.size();
    const bool fits = start_bytes > 1 && spent + path_work + start_bytes <= budget_;
    if (fits) spent += path_work + start_bytes;
    grants_.emplace(claim->match, fits ? Grant::refusal : Grant::nothing);
  }
}

SiteWork::Grant SiteWork::take(const routing::Match& match) {
  return grants_.extract(grants_.lower_bound(&match)).mapped();
}

// The result has five significant bits, so that similar sites can use the same ACLs.
size_t SiteWork::share_of(const std::string& namespace_) const {
  const Account& account = accounts_.at(namespace_);
  const size_t share = (budget_ - account.spent) / std::max<size_t>(account.shares, 1);
  return share - share % std::max<size_t>(std::bit_floor(share) / 16, 1);
}

// Any client can send a long request that is slow. So a flood closes the rules first for the
// clients that have taken part, and only for requests that are about as long as the last slow one.
// If a shorter one is slow too, it halves that length.
std::string_view request_time_lua() {
  return R"lua(local slow_seconds, request_seconds_max, share_of_thread = 0.005, 0.2, 0.25
local debt_of_slow_clients_max, debt_max, clients_max = 0.5, 1, 1000
local accounts, schedstat, key, client, size, began = {}

local function now()
  local time = core.now()
  return time.sec + time.usec / 1e6
end

-- os.clock() counts all threads, but it also makes Linux bring the time of this one up to date.
local function thread_seconds()
  local of_process = os.clock()
  if not schedstat then
    schedstat = io.open("/proc/thread-self/schedstat")
    if not schedstat then return of_process end
    schedstat:setvbuf("no")
  end
  schedstat:seek("set")
  return schedstat:read(20):match("%d+") / 1e9
end

core.register_converters("begin_lines", function(request)
  key, client, size = request:match("(.*)|(.*)|(.*)")
  local account = accounts[key]
  if account then
    local time = now()
    account.debt = account.debt - math.max(time - account.time, 0) * share_of_thread
    account.time = time
    if account.debt <= 0 then
      accounts[key] = nil
    elseif size * 2 >= account.size and
        account.debt > (account.clients[client] and debt_of_slow_clients_max or debt_max) then
      return "refuse"
    end
  end
  began = thread_seconds()
  return "go"
end)

core.register_converters("end_lines", function(text)
  local spent = began and thread_seconds() - began or 0
  began = nil
  if spent < slow_seconds then return text end
  local account = accounts[key] or {debt = 0, time = now(), clients = {}, count = 0}
  accounts[key] = account
  account.debt, account.size = account.debt + math.min(spent, request_seconds_max), tonumber(size)
  if not account.clients[client] then
    if account.count == clients_max then account.clients, account.count = {}, 0 end
    account.clients[client], account.count = true, account.count + 1
  end
  return text
end)
)lua";
}

// A step takes less time in a short text, which therefore gets more of them. The middle range ends
// with the longest text in which the expression still gets a step for each byte.
std::vector<std::string> limits_for(const routing::Pattern& pattern, size_t share) {
  const size_t work = share * shares_of(pattern);
  const auto steps = [&](size_t bytes) {
    return std::min(steps_min + work / step_work(pattern, bytes), steps_max);
  };
  size_t middle = short_subject_bytes_max;
  for (size_t stride = subject_bytes_max / 2; stride >= 32; stride /= 2)
    if (middle + stride <= subject_bytes_max && steps(middle + stride) > middle + stride + 32)
      middle += stride;
  std::vector<std::string> all;
  size_t begin = 0;
  for (const size_t end : {short_subject_bytes_max, middle, subject_bytes_max}) {
    if (end < begin || (end < subject_bytes_max && steps(end) == steps(subject_bytes_max)))
      continue;
    all.push_back(fmt::format("(*LIMIT_MATCH={})^(?=(?s:.{{{},{}}}+)\\z)", steps(end), begin, end));
    begin = end + 1;
  }
  return all;
}

}  // namespace shoal::haproxy
