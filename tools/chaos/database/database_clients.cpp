// Runs the writers and readers of the database, and interprets the output of their commands.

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
static_assert(writes_per_key < values_per_key);
// The clients of a long run slow down to make about this many calls.
constexpr int64_t database_calls_planned = 100'000;
constexpr size_t database_calls_max = 500'000;
// One read in this many is of a random key, and the others are of the newest one.
constexpr uint64_t reads_per_random_key = 4;
constexpr size_t recorded_output_bytes_max = 240;
constexpr Duration shell_start_timeout = 60s;
constexpr Duration database_retry_gap = 100ms;

// A shell reports a command that it cannot execute with 126 or 127, and a signal as 128 + SIGNAL.
constexpr int not_executable_code = 126;
constexpr int signal_code_base = 128;

// timeout(1) can end a command with SIGTERM, and a fault with SIGKILL. Neither is a crash.
CommandEnd end_of_command(std::optional<int> code) {
  if (!code || *code == signal_code_base + SIGKILL) return CommandEnd::unanswered;
  if (*code == 0) return CommandEnd::ok;
  if (*code == signal_code_base + SIGTERM) return CommandEnd::failed;
  const bool crashed = *code >= not_executable_code && *code <= signal_code_base + SIGSYS;
  return crashed ? CommandEnd::broken : CommandEnd::failed;
}

std::string output_excerpt(std::string_view out, std::string_view err) {
  std::string text = fmt::format("{} {}", trim(out), trim(err));
  std::ranges::replace(text, '\n', ' ');
  return printable_text(trim(text).substr(0, recorded_output_bytes_max));
}

// Sets the end and the output of a call, and the value of a read.
void interpret_output(const CommandOutput& output, DatabaseCall& call) {
  call.end = end_of_command(output.exit_code);
  std::string text(trim(output.out));

  const bool reads = call.verb != DatabaseVerb::write;
  if (reads) call.value = parse_integer<uint64_t>(text).value_or(0);
  if (reads && call.end == CommandEnd::ok) {
    if (text.empty() || call.value / values_per_key == call.key) return;
    call.end = CommandEnd::broken;
    text = "it printed no value of this key: " + text;
  }

  if (output.exit_code > 0) text = fmt::format("exit code {} {}", *output.exit_code, text);
  call.output = output_excerpt(text, output.err);
}

}  // namespace

DatabaseClients::DatabaseClients(DatabaseSetup setup)
    : setup_(std::move(setup)), history_{setup_.key_prefix} {
  for (uint64_t client = 0; client < setup_.commands.clients; ++client) {
    writers_.emplace_back(setup_.commands.shell);
    readers_.emplace_back(setup_.commands.shell);
  }
}

DatabaseHistory DatabaseClients::history() const {
  const Lock lock(mutex_);
  return history_;
}

// Runs the command of a call, and returns the call with its result. It does not record the call.
DatabaseCall DatabaseClients::perform(CommandShell& shell, DatabaseCall call) const {
  const DatabaseCommands& commands = setup_.commands;
  const bool writes = call.verb == DatabaseVerb::write;
  const auto variables = fmt::format("CLIENT={} KEY={}{} VALUE={}", call.client, setup_.key_prefix,
                                     call.key, writes ? std::to_string(call.value) : "");
  const std::string& command = writes ? commands.write : commands.read;

  call.asked = now();
  const CommandOutput output = shell.run(variables, command, commands.timeout, setup_.abandoned);
  interpret_output(output, call);
  call.answered = now();

  // A command that the run itself has killed did not hang.
  if (call.end == CommandEnd::unanswered && setup_.abandoned.stop_requested())
    call.end = CommandEnd::failed;
  return call;
}

void DatabaseClients::record(const DatabaseCall& call) {
  const Lock lock(mutex_);
  if (call.verb == DatabaseVerb::write && call.end == CommandEnd::ok) {
    acknowledged_[call.key] = call.value;
    newest_key_ = call.key;
  }
  history_.calls.push_back(call);
}

// Returns the first write of a key that nobody has used. The caller performs it.
DatabaseCall DatabaseClients::write_to_new_key(uint64_t client) {
  const Lock lock(mutex_);
  ++keys_;
  return {.verb = DatabaseVerb::write,
          .client = client,
          .key = keys_,
          .value = keys_ * values_per_key + 1};
}

// Only the first problem is kept.
void DatabaseClients::report_problem(const std::string& problem) {
  const Lock lock(mutex_);
  if (history_.problem.empty()) history_.problem = problem;
}

// Returns false if the client must stop.
bool DatabaseClients::pause_between_calls(const std::stop_token& stop) {
  const int64_t threads = 2 * setup_.commands.clients;
  const Duration pause =
      std::max(setup_.commands.every, setup_.length * threads / database_calls_planned);
  sleep_unless_stopped(pause, stop);
  const Lock lock(mutex_);
  if (history_.calls.size() >= database_calls_max)
    history_.problem = "the history is full; raise database.every";
  return history_.problem.empty() && !stop.stop_requested() && !setup_.abandoned.stop_requested();
}

// Returns false if a retry is pointless or too late.
bool DatabaseClients::pause_before_retry(const DatabaseCall& failed, Duration deadline) const {
  if (failed.end == CommandEnd::broken || now() >= deadline) return false;
  std::this_thread::sleep_for(database_retry_gap);
  return !setup_.abandoned.stop_requested();
}

// Runs `work` for all clients at the same time, and waits for them.
void DatabaseClients::in_each_client(const ClientWork& work) {
  std::vector<std::jthread> threads;
  for (uint64_t client = 0; client < setup_.commands.clients; ++client)
    threads.emplace_back([&, client] { work(writers_[client], client); });
}

// Writes new keys until a write succeeds, and returns that one. Otherwise it reports a problem.
std::optional<DatabaseCall> DatabaseClients::await_write(CommandShell& shell, uint64_t client,
                                                         Duration patience) {
  const Duration deadline = now() + patience;
  DatabaseCall call;
  do {
    call = perform(shell, write_to_new_key(client));
    record(call);
    if (call.end == CommandEnd::ok) return call;
  } while (pause_before_retry(call, deadline));

  report_problem(fmt::format("client {} cannot write: {}", client, call.output));
  return std::nullopt;
}

// Repeats the read until it returns at least read.value, and returns the last attempt, which it
// does not record. It records the earlier attempts only if the value has appeared. It accepts older
// values until `stale_until`, and failures for the time `patience`.
DatabaseCall DatabaseClients::await_value(CommandShell& shell, DatabaseCall read,
                                          Duration stale_until, Duration patience) {
  DatabaseCall call = perform(shell, read);
  const Duration failing_until = call.asked + patience;

  std::vector<DatabaseCall> earlier;
  while (call.end != CommandEnd::ok || call.value < read.value) {
    const Duration deadline = call.end == CommandEnd::ok ? stale_until : failing_until;
    if (!pause_before_retry(call, deadline)) return call;
    earlier.push_back(call);
    call = perform(shell, read);
  }

  for (const DatabaseCall& attempt : earlier) record(attempt);
  return call;
}

void DatabaseClients::keep_writing(uint64_t client, const std::stop_token& stop) {
  DatabaseCall next = write_to_new_key(client);
  while (pause_between_calls(stop)) {
    const DatabaseCall call = perform(writers_[client], next);
    record(call);

    // A failed write may still take effect later, so its key is not written again.
    const bool leaves_key =
        call.end != CommandEnd::ok || next.value % values_per_key == writes_per_key;
    if (leaves_key)
      next = write_to_new_key(client);
    else
      ++next.value;
  }
}

// The key that was written last is the most likely one to be stale.
void DatabaseClients::keep_reading(uint64_t client, const std::stop_token& stop) {
  CommandShell& shell = readers_[client];
  for (Random random(client); pause_between_calls(stop);) {
    Lock lock(mutex_);
    const uint64_t key = random.below(reads_per_random_key) ? newest_key_ : 1 + random.below(keys_);
    lock.unlock();
    record(perform(shell, {.verb = DatabaseVerb::read, .client = client, .key = key}));
  }
}

// Reports a problem unless the client can write a key and read it. A read that never finds the
// value is a mistake in the commands, so it is not recorded as a stale read.
void DatabaseClients::try_commands(CommandShell& writer, uint64_t client) {
  // Both shells start now, because the first fault could be over before a slow one has started.
  for (CommandShell* shell : {&writer, &readers_[client]}) {
    const CommandOutput tried = shell->run("", "true", shell_start_timeout, setup_.abandoned);
    if (tried.exit_code != 0)
      return report_problem("the shell does not start: " + output_excerpt(tried.out, tried.err));
  }

  const Duration patience = setup_.commands.timeout;
  const auto write = await_write(writer, client, patience);
  if (!write) return;

  const DatabaseCall wanted{
      .verb = DatabaseVerb::read, .client = client, .key = write->key, .value = write->value};
  const DatabaseCall read = await_value(writer, wanted, now() + patience, patience);
  if (read.end != CommandEnd::ok)
    report_problem(fmt::format("client {} cannot read: {}", client, read.output));
  else if (read.value != write->value)
    report_problem(
        fmt::format("client {} does not read what it has written; the write printed \"{}\"", client,
                    write->output));
}

bool DatabaseClients::start() {
  in_each_client([this](CommandShell& writer, uint64_t client) { try_commands(writer, client); });
  if (!history().problem.empty()) return false;

  for (uint64_t client = 0; client < setup_.commands.clients; ++client) {
    threads_.emplace_back([this, client](std::stop_token stop) { keep_writing(client, stop); });
    threads_.emplace_back([this, client](std::stop_token stop) { keep_reading(client, stop); });
  }
  return true;
}

bool DatabaseClients::await_recovery() {
  const Duration began = now();
  const Duration deadline = began + setup_.recovery + setup_.commands.every;

  std::set<std::pair<uint64_t, DatabaseVerb>> working;  // the client and the verb of a thread
  DatabaseCall failure;                                 // the newest one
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
  } while (pause_before_retry(failure, deadline));

  if (!setup_.abandoned.stop_requested())
    report_problem("the commands do not work again after a step: " + failure.output);
  return false;
}

void DatabaseClients::finish() {
  const bool verify = !setup_.abandoned.stop_requested();
  for (std::jthread& thread : threads_) thread.request_stop();
  threads_.clear();
  if (!verify) return;

  in_each_client(
      [&](CommandShell& shell, uint64_t client) { await_write(shell, client, setup_.recovery); });

  // The clients share the keys among them. A write is not lost if a replica only lags.
  const Duration stale_until = now() + setup_.commands.timeout;
  Lock lock(mutex_);
  const auto acknowledged = acknowledged_;
  lock.unlock();
  in_each_client([&](CommandShell& shell, uint64_t client) {
    for (const auto& [key, value] : acknowledged) {
      if (key % setup_.commands.clients != client) continue;
      const DatabaseCall wanted{
          .verb = DatabaseVerb::read, .client = client, .key = key, .value = value};
      DatabaseCall read = await_value(shell, wanted, stale_until, setup_.recovery);
      if (setup_.abandoned.stop_requested()) return;

      read.verb = DatabaseVerb::final_read;
      record(read);
      if (read.end != CommandEnd::ok)
        return report_problem(fmt::format("client {} cannot read: {}", client, read.output));
    }
  });
}

}  // namespace shoal::chaos
