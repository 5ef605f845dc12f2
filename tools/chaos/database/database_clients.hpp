#pragma once
// DatabaseClients writes and reads the user's database, and records each call. A client consists of
// a writer and a reader, each with a thread and a shell. Only history() is thread safe.

#include <deque>
#include <functional>
#include <map>
#include <thread>

#include "schema/base/mutex.hpp"
#include "tools/chaos/database/command_shell.hpp"
#include "tools/chaos/plan/game_day.hpp"
#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

struct DatabaseSetup {
  DatabaseCommands commands;
  std::string key_prefix;          // unique to the run, and safe in a shell without quotes
  MonoTime origin;                 // the start of the run, from which the recorded times count
  Duration length{0};              // the planned length of the run; a long one has slower clients
  Duration recovery{0};            // for how long calls may fail after a step or at the end
  std::stop_token abandoned = {};  // ends all commands and waits
};

class DatabaseClients {
 public:
  explicit DatabaseClients(DatabaseSetup setup);

  // Returns false unless each client can write a key and read it. history() then has the reason.
  bool start();
  // Waits until each writer and reader has succeeded again. Returns false like start().
  bool await_recovery();
  // Stops the clients. Unless the run is abandoned, it then waits until they can write again, and
  // reads each key that has an acknowledged write.
  void finish();
  DatabaseHistory history() const;

 private:
  using ClientWork = std::function<void(CommandShell& writer, uint64_t client)>;

  Duration now() const { return system_clock().mono() - setup_.origin; }
  DatabaseCall perform(CommandShell& shell, DatabaseCall call) const;
  void record(const DatabaseCall& call);
  DatabaseCall write_to_new_key(uint64_t client);
  void report_problem(const std::string& problem);
  bool pause_between_calls(const std::stop_token& stop);
  bool pause_before_retry(const DatabaseCall& failed, Duration deadline) const;
  void in_each_client(const ClientWork& work);
  std::optional<DatabaseCall> await_write(CommandShell& shell, uint64_t client, Duration patience);
  DatabaseCall await_value(CommandShell& shell, DatabaseCall read, Duration stale_until,
                           Duration patience);
  void try_commands(CommandShell& writer, uint64_t client);
  void keep_writing(uint64_t client, const std::stop_token& stop);
  void keep_reading(uint64_t client, const std::stop_token& stop);

  const DatabaseSetup setup_;
  // The shells, by client. Each is used by one thread at a time.
  std::deque<CommandShell> writers_;
  std::deque<CommandShell> readers_;

  mutable Mutex mutex_;
  DatabaseHistory history_ GUARDED_BY(mutex_);
  // The last value that the database has acknowledged, by key. The final reads must find it.
  std::map<uint64_t, uint64_t> acknowledged_ GUARDED_BY(mutex_);
  // The keys from 1 to this one have been given to writers.
  uint64_t keys_ GUARDED_BY(mutex_) = 0;
  // The key of the last acknowledged write; 0 before the first.
  uint64_t newest_key_ GUARDED_BY(mutex_) = 0;

  // A writer and a reader for each client, between start() and finish().
  std::vector<std::jthread> threads_;
};

}  // namespace shoal::chaos
