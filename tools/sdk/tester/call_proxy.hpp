#pragma once
// CallProxy is a TCP proxy on the loopback interface between the actors and the fake outside
// system. It counts their calls, and can interrupt one. A call is what a client sends until the
// server answers, so any protocol of requests and responses works. Thread safe.

#include <atomic>
#include <thread>
#include <vector>

#include "schema/base/fd.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/result.hpp"

namespace shoal::tester {

struct CallFault {
  size_t call = 0;       // counted from 1; 0: no fault
  bool after = false;    // the fake has handled the call, but its answer does not arrive
  bool kills = false;    // the program; otherwise only the connection breaks
  bool deletes = false;  // the user then deletes the primary objects
};

struct OutsideCall {
  std::string request, answer = {};  // their beginnings
  bool interrupted = false;
};

// These return no descriptor after a failure.
Fd listen_on_loopback(uint16_t& chosen_port);
Fd connect_to_loopback(uint16_t port);

class CallProxy {
 public:
  CallProxy();
  uint16_t port() const { return port_; }  // 0: it cannot listen
  void forward_to(uint16_t port) { server_port_ = port; }
  // Waits briefly for those that are being closed.
  bool has_connections() const;

  // Returns the calls since the last time. The fault applies to the next ones.
  std::vector<OutsideCall> take_calls(CallFault fault = {}, pid_t program = 0);

 private:
  struct Connection {
    Fd client, server;
    size_t call = 0;  // that waits for its answer
    bool client_has_ended = false;
  };
  void serve();
  // These return false if the connection must be closed.
  bool forward(Connection& connection, bool is_answer);
  bool note(Connection& connection, bool is_answer, std::string_view bytes);

  uint16_t port_ = 0;
  Fd listener_;
  std::atomic<uint16_t> server_port_ = 0;
  std::atomic<size_t> connection_count_ = 0;
  std::vector<Connection> connections_;  // used only by the thread

  Mutex mutex_;
  std::vector<OutsideCall> calls_ GUARDED_BY(mutex_);
  CallFault fault_ GUARDED_BY(mutex_);
  pid_t program_ GUARDED_BY(mutex_) = 0;

  std::jthread thread_;
};

}  // namespace shoal::tester
