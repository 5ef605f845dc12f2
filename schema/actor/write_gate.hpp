#pragma once
// WriteGate lets an injected fault kill an actor between two writes of one handler. While the fault
// is armed, the actor runtime sets a gate for the handler's thread. The code that proposes
// transactions checks this gate.

namespace shoal {

class WriteGate {
 public:
  // Called before each write of objects. If it returns false, the write must not be sent; the actor
  // then dies when its handler returns.
  virtual bool allows_write() = 0;

 protected:
  ~WriteGate() = default;
};

inline constinit thread_local WriteGate* current_write_gate = nullptr;

}  // namespace shoal
