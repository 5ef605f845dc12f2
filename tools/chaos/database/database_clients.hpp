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
  std::string key_prefix;          // unique, and safe in a shell
  MonoTime origin;                 // of the run
  Duration length{0};              // of the run; the clients of a long one are slower
  Duration recovery{0};            // for how long the final calls may fail
  std::stop_token abandoned = {};  // ends all commands and waits
};

class DatabaseClients {
 public:
  explicit DatabaseClients(DatabaseSetup setup);

  // Returns false unless each client can write a key and read it. history() then has the reason.
  bool start();
  // Waits until each writer and reader has succeeded again. Returns false like start().
  bool await_recovery();
  // Stops the clients. With `verify`, waits until they can write again, and reads all keys.
  void finish(bool verify);
  DatabaseHistory history() const;

 private:
  using ClientWork = std::function<void(CommandShell&, uint64_t client)>;

  Duration now() const { return system_clock().mono() - setup_.origin; }
  DatabaseCall perform(CommandShell& shell, DatabaseCall call) const;
  DatabaseCall record(DatabaseCall call);
  DatabaseCall first_write(uint64_t client);
  void report(const std::string& problem);
  bool goes_on(const std::stop_token& stop);
  bool may_retry(const DatabaseCall& call, Duration deadline) const;
  void in_each_client(const ClientWork& work);
  std::optional<DatabaseCall> await_write(CommandShell& shell, uint64_t client, Duration patience);
  DatabaseCall await_value(CommandShell& shell, DatabaseCall read, Duration stale_until,
                           Duration patience);
  void keep_writing(uint64_t client, const std::stop_token& stop);
  void keep_reading(uint64_t client, const std::stop_token& stop);

  const DatabaseSetup setup_;
  std::deque<CommandShell> writers_, readers_;  // by client
  mutable Mutex mutex_;
  DatabaseHistory history_ GUARDED_BY(mutex_);
  std::map<uint64_t, uint64_t> acknowledged_ GUARDED_BY(mutex_);  // the last value of each key
  uint64_t keys_ GUARDED_BY(mutex_) = 0, newest_key_ GUARDED_BY(mutex_) = 0;
  std::vector<std::jthread> threads_;
};

}  // namespace shoal::chaos
