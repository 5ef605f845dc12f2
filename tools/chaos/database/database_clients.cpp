#include "tools/chaos/database/database_clients.hpp"

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <set>

#include "schema/base/mutex.hpp"
#include "schema/base/random.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

// A later write of a key would hide the loss of an earlier one, so a writer soon moves on.
constexpr uint64_t writes_per_key = 4;
constexpr int64_t database_calls_planned = 100'000;
constexpr size_t database_calls_max = 500'000;
constexpr size_t recorded_output_bytes_max = 240;
constexpr Duration shell_start_timeout = 60s;
constexpr Duration database_retry_gap = 100ms;

// timeout(1) can end a command with SIGTERM, and a fault with SIGKILL.
CommandEnd end_of_command(std::optional<int> code) {
  if (!code || *code == 128 + SIGKILL) return CommandEnd::unanswered;
  if (*code == 0) return CommandEnd::ok;
  const bool crashed = *code >= 126 && *code <= 128 + SIGSYS && *code != 128 + SIGTERM;
  return crashed ? CommandEnd::broken : CommandEnd::failed;
}

std::string output_excerpt(std::string_view out, std::string_view err) {
  std::string text = fmt::format("{} {}", trim(out), trim(err));
  std::ranges::replace(text, '\n', ' ');
  return printable_text(trim(text).substr(0, recorded_output_bytes_max));
}

void interpret_output(const CommandOutput& output, DatabaseCall& call) {
  call.end = end_of_command(output.exit_code);
  std::string text(trim(output.out));
  if (call.verb != DatabaseVerb::write) {
    call.value = parse_integer<uint64_t>(text).value_or(0);
    if (call.end == CommandEnd::ok) {
      if (text.empty() || call.value / values_per_key == call.key) return;
      call.end = CommandEnd::broken;
      text = "it printed no value of this key: " + text;
    }
  }
  if (output.exit_code > 0) text = fmt::format("exit code {} {}", *output.exit_code, text);
  call.output = output_excerpt(text, output.err);
}

}  // namespace

DatabaseClients::DatabaseClients(DatabaseSetup setup)
    : setup_(std::move(setup)), history_{setup_.key_prefix} {
  for (uint64_t client = 0; client < setup_.commands.clients; ++client)
    for (auto* shells : {&writers_, &readers_}) shells->emplace_back(setup_.commands.shell);
}

DatabaseHistory DatabaseClients::history() const {
  const Lock lock(mutex_);
  return history_;
}

DatabaseCall DatabaseClients::perform(CommandShell& shell, DatabaseCall call) const {
  const DatabaseCommands& commands = setup_.commands;
  const bool writes = call.verb == DatabaseVerb::write;
  const auto variables = fmt::format("CLIENT={} KEY={}{} VALUE={}", call.client, setup_.key_prefix,
                                     call.key, writes ? std::to_string(call.value) : "");
  call.asked = now();
  interpret_output(shell.run(variables, writes ? commands.write : commands.read, commands.timeout,
                             setup_.abandoned),
                   call);
  call.answered = now();
  if (call.end == CommandEnd::unanswered && setup_.abandoned.stop_requested())
    call.end = CommandEnd::failed;
  return call;
}

DatabaseCall DatabaseClients::record(DatabaseCall call) {
  const Lock lock(mutex_);
  if (call.verb == DatabaseVerb::write && call.end == CommandEnd::ok) {
    acknowledged_[call.key] = call.value;
    newest_key_ = call.key;
  }
  return history_.calls.emplace_back(std::move(call));
}

DatabaseCall DatabaseClients::first_write(uint64_t client) {
  const Lock lock(mutex_);
  ++keys_;
  return {DatabaseVerb::write, client, keys_, keys_ * values_per_key + 1};
}

void DatabaseClients::report(const std::string& problem) {
  const Lock lock(mutex_);
  if (history_.problem.empty()) history_.problem = problem;
}

// Pauses between two calls.
bool DatabaseClients::goes_on(const std::stop_token& stop) {
  const int64_t threads = 2 * setup_.commands.clients;
  const Duration pause =
      std::max(setup_.commands.every, setup_.length * threads / database_calls_planned);
  sleep_unless_stopped(pause, stop);
  const Lock lock(mutex_);
  if (history_.calls.size() >= database_calls_max)
    history_.problem = "the history is full; raise database.every";
  return history_.problem.empty() && !stop.stop_requested() && !setup_.abandoned.stop_requested();
}

bool DatabaseClients::may_retry(const DatabaseCall& call, Duration deadline) const {
  if (call.end == CommandEnd::broken || now() >= deadline) return false;
  std::this_thread::sleep_for(database_retry_gap);
  return !setup_.abandoned.stop_requested();
}

void DatabaseClients::in_each_client(const ClientWork& work) {
  std::vector<std::jthread> threads;
  for (uint64_t client = 0; client < setup_.commands.clients; ++client)
    threads.emplace_back([&, client] { work(writers_[client], client); });
}

std::optional<DatabaseCall> DatabaseClients::await_write(CommandShell& shell, uint64_t client,
                                                         Duration patience) {
  for (const Duration deadline = now() + patience;;) {
    const DatabaseCall call = record(perform(shell, first_write(client)));
    if (call.end == CommandEnd::ok) return call;
    if (may_retry(call, deadline)) continue;
    report(fmt::format("client {} cannot write: {}", client, call.output));
    return std::nullopt;
  }
}

// Repeats the read until it returns at least read.value. Only then, it records the earlier
// attempts. The last one is left to the caller.
DatabaseCall DatabaseClients::await_value(CommandShell& shell, DatabaseCall read,
                                          Duration stale_until, Duration patience) {
  std::vector<DatabaseCall> earlier;
  DatabaseCall call = perform(shell, read);
  for (const Duration deadline = call.asked + patience;
       call.end != CommandEnd::ok || call.value < read.value;) {
    if (!may_retry(call, call.end == CommandEnd::ok ? stale_until : deadline)) return call;
    earlier.push_back(std::exchange(call, perform(shell, read)));
  }
  for (const DatabaseCall& attempt : earlier) record(attempt);
  return call;
}

void DatabaseClients::keep_writing(uint64_t client, const std::stop_token& stop) {
  CommandShell& shell = writers_[client];
  for (DatabaseCall next = first_write(client); goes_on(stop);) {
    const bool ok = record(perform(shell, next)).end == CommandEnd::ok;
    if (!ok || ++next.value % values_per_key > writes_per_key) next = first_write(client);
  }
}

// The key that was written last is the most likely one to be stale.
void DatabaseClients::keep_reading(uint64_t client, const std::stop_token& stop) {
  CommandShell& shell = readers_[client];
  for (Random random(client); goes_on(stop);) {
    Lock lock(mutex_);
    const uint64_t key = random.below(4) ? newest_key_ : 1 + random.below(keys_);
    lock.unlock();
    record(perform(shell, {DatabaseVerb::read, client, key}));
  }
}

// A read that never finds a value is a mistake in the commands, and is not recorded as stale.
bool DatabaseClients::start() {
  const Duration patience = setup_.commands.timeout;
  in_each_client([&](CommandShell& shell, uint64_t client) {
    // Otherwise the first fault could be over before a slow shell has started.
    for (CommandShell* each : {&shell, &readers_[client]}) {
      const CommandOutput tried = each->run("", "true", shell_start_timeout, setup_.abandoned);
      if (tried.exit_code != 0)
        return report("the shell does not start: " + output_excerpt(tried.out, tried.err));
    }
    const auto write = await_write(shell, client, patience);
    if (!write) return;
    const DatabaseCall read = await_value(
        shell, {DatabaseVerb::read, client, write->key, write->value}, now() + patience, patience);
    if (read.end != CommandEnd::ok)
      report(fmt::format("client {} cannot read: {}", client, read.output));
    else if (read.value != write->value)
      report(fmt::format("client {} does not read what it has written; the write printed \"{}\"",
                         client, write->output));
  });
  if (!history().problem.empty()) return false;
  for (uint64_t client = 0; client < setup_.commands.clients; ++client) {
    threads_.emplace_back([this, client](std::stop_token stop) { keep_writing(client, stop); });
    threads_.emplace_back([this, client](std::stop_token stop) { keep_reading(client, stop); });
  }
  return true;
}

bool DatabaseClients::await_recovery() {
  const Duration began = now(), deadline = began + setup_.recovery + setup_.commands.every;
  std::set<std::pair<uint64_t, DatabaseVerb>> working;
  DatabaseCall failure;
  do {
    const Lock lock(mutex_);
    for (auto call = history_.calls.rbegin();
         call != history_.calls.rend() && call->answered >= began; ++call) {
      if (call->end == CommandEnd::ok)
        working.emplace(call->client, call->verb);
      else if (call->answered > failure.answered)
        failure = *call;
    }
    if (working.size() == threads_.size()) return true;
  } while (may_retry(failure, deadline));
  if (!setup_.abandoned.stop_requested())
    report("the commands do not work again after a step: " + failure.output);
  return false;
}

void DatabaseClients::finish(bool verify) {
  for (std::jthread& thread : threads_) thread.request_stop();
  threads_.clear();
  if (!verify) return;
  in_each_client(
      [&](CommandShell& shell, uint64_t client) { await_write(shell, client, setup_.recovery); });
  // A write is not lost if a replica only lags.
  const Duration stale_until = now() + setup_.commands.timeout;
  Lock lock(mutex_);
  const auto acknowledged = acknowledged_;
  lock.unlock();
  in_each_client([&](CommandShell& shell, uint64_t client) {
    for (const auto& [key, value] : acknowledged) {
      if (key % setup_.commands.clients != client) continue;
      auto read = await_value(shell, {DatabaseVerb::read, client, key, value}, stale_until,
                              setup_.recovery);
      if (setup_.abandoned.stop_requested()) return;
      read.verb = DatabaseVerb::final_read;
      if (record(read).end != CommandEnd::ok)
        return report(fmt::format("client {} cannot read: {}", client, read.output));
    }
  });
}

}  // namespace shoal::chaos
