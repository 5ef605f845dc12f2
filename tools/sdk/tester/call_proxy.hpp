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

// Says which call is interrupted, and how.
struct CallFault {
  size_t call = 0;       // counted from 1; 0: no call is interrupted
  bool after = false;    // the fake handles the call, but its answer is lost; else the call is lost
  bool kills = false;    // the program is killed; else only the connection breaks
  bool deletes = false;  // after the kill, the user deletes the primary objects
};

struct OutsideCall {
  std::string request;       // its beginning, such as "POST /buckets"
  std::string answer = {};   // its beginning, such as "201 Created"; empty if there was none
  bool interrupted = false;  // by the CallFault
};

// Both return an empty descriptor after a failure.
Fd listen_on_loopback(uint16_t& chosen_port);
Fd connect_to_loopback(uint16_t port);

class CallProxy {
 public:
  CallProxy();

  // The port for the clients. 0 if the proxy cannot listen.
  uint16_t port() const { return port_; }
  // Sets the port of the fake, for all later connections.
  void forward_to(uint16_t port) { server_port_ = port; }
  // Whether a client keeps a connection open. Waits briefly for those that are being closed.
  bool has_connections() const;

  // Returns the calls since the last time. The fault applies to the next calls, which count from 1
  // again. `program` is the process group that the fault may kill.
  std::vector<OutsideCall> take_calls(CallFault fault = {}, pid_t program = 0);

 private:
  struct Connection {
    Fd client;
    Fd server;
    size_t call = 0;                // the number of the call that awaits its answer; 0: none does
    bool client_has_ended = false;  // the client sends no more, but may still get an answer
  };
  // Waits for traffic once, and forwards it.
  void serve();
  // Both return false if the connection must be closed.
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
