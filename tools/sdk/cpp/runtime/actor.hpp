#pragma once
// Long-lived actors, for work outside the cluster (docs/reference/cpp-sdk.md#long-lived-actors).
// Each one has its own thread, which calls its handlers one at a time, so a handler may block. If a
// handler throws, the actor ends, and shoald starts a new one after a backoff.

#include <string>
#include <string_view>

#include "schema/base/time.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::sdk {

class ActorThread;

// The part of an Actor that does not depend on its types. Only stopping() is thread safe.
class UntypedActor {
 public:
  // At most this many actors of one type are in a handler at once. A type may declare its own.
  static constexpr size_t concurrency = 10;

  UntypedActor();
  UntypedActor(const UntypedActor&) = delete;
  virtual ~UntypedActor() = default;

 protected:
  virtual void on_timer(const std::string& /*name*/) {}
  // Called when the actor is no longer declared, and when the program is no longer the active
  // process. It is not called when the program ends, so clean up with a finalizer, not here.
  virtual void on_stop() {}

  // Calls on_timer(name) once, after the delay. Replaces a timer with the same name.
  void set_timer(const std::string& name, Duration delay);
  // The same repeatedly. The period counts from the end of each call, and varies by a tenth.
  void set_periodic_timer(const std::string& name, Duration period);
  void cancel_timer(const std::string& name);
  // Lets other actors of the type work meanwhile. Returns false as soon as the actor should stop.
  bool sleep_for(Duration delay);
  // Unlike the system's clock, it follows the simulated time of a test.
  WallTime now() const;
  // Greater than the epoch of every earlier active process. Pass it to the outside system, so that
  // the system can refuse a process that does not yet know that it was replaced.
  uint64_t epoch() const;
  // NAMESPACE/OBJECT/NAME, or OBJECT/NAME if the object has no namespace.
  const std::string& path() const;
  // The path of another actor of the same object.
  std::string sibling(std::string_view name) const;
  // True once the actor should stop. A handler that works for long should check it.
  bool stopping() const;

  void send_report(const schema::Struct& type, const void* value);
  void send_message(std::string_view to, const schema::Struct& type, const void* value);
  static void decode(std::string_view json, const schema::Struct& type, void* value);

 private:
  friend class ActorThread;
  virtual void take_config(std::string_view json) = 0;
  virtual void take_message(const std::string& from, std::string_view json) = 0;
  ActorThread& thread_;
};

struct NoMessage {};

// The arguments are structs of the schema. A derived class needs a default constructor and
//   static constexpr std::string_view type = "backup";
template <class ConfigStruct, class ReportStruct, class MessageStruct = NoMessage>
class Actor : public UntypedActor {
 public:
  using Config = ConfigStruct;
  using Report = ReportStruct;
  using Message = MessageStruct;
  static_assert(
      requires {
        Config::descriptor();
        Report::descriptor();
      }, "the config and the report of an actor must be structs of the schema");

 protected:
  // Called first, and again when the config changes. Earlier reports then no longer count.
  virtual void on_config(const Config& config) = 0;
  virtual void on_message(const std::string& /*from*/, const Message& /*message*/) {}

  const Config& config() const { return config_; }
  // Sets the state that reconciles see. A change causes a reconcile of the object.
  void report(const Report& state) { send_report(Report::descriptor(), &state); }
  // Sends a struct of the schema to the actor with this path. The message may be lost.
  template <class T>
  void send(std::string_view to, const T& message) {
    send_message(to, T::descriptor(), &message);
  }

 private:
  void take_config(std::string_view json) final {
    config_ = Config();
    decode(json, Config::descriptor(), &config_);
    on_config(config_);
  }
  void take_message(const std::string& from, std::string_view json) final {
    Message message;
    if constexpr (requires { Message::descriptor(); })
      decode(json, Message::descriptor(), &message);
    on_message(from, message);
  }
  Config config_;
};

}  // namespace shoal::sdk
