@0xb3e1a7c94f0d5862;
# The annotations and the common types of messages (docs/internals/messages.md). C++ names are
# relative to the namespace shoal.

$folder("schema/codec/mail");
$namespace("mail");
$includes(["schema/base/ids.hpp", "schema/base/time.hpp"]);

# ---- Files

annotation folder(file) :Text;
# The folder of the module that compiles this file. NAME.capnp becomes FOLDER/NAME.capnp.hpp.

annotation namespace(file) :Text;
# The namespace of the generated types.

annotation includes(file, struct) :List(Text);
# The headers that declare the hand-written C++ types that the file or the struct names.

# ---- Structs and enums

annotation mailbox(struct) :Void;
# The struct lists the messages of an actor: it is a union, or has one field. A message of the type
# Void becomes an empty struct with the name of its field.

annotation cpp(struct, enum) :Text;
# Binds the type to this hand-written type instead of generating one. The two must have the same
# members; otherwise the code does not compile.

annotation converts(struct) :Text;
# Like `cpp`, for a type whose members differ. The struct NAME becomes NAMEFields, and the module
# defines the functions to_fields() and from_fields() that the generated header declares.

annotation coded(struct) :Text;
# Binds the struct to a type with its own codec: to_message(), from_message() and describe().

annotation handle(struct) :Text;
# The struct stands for a value of this type that cannot be copied into bytes, such as a connection.
# Its only field is an id, which is valid only together with its message and in its process.

annotation boxed(struct) :Text;
# The struct stands for this type, which is the number in its only field.

annotation check(struct) :Text;
# A function that takes a decoded value and returns an error if it is not valid.

# ---- Fields

annotation secret(field) :Void;
# Traces omit the field.

annotation max(field) :UInt32;
# The decoder refuses a list with more elements, or Text or Data with more bytes.

annotation optional(field) :Void;
# The member is a std::optional. A number must be boxed for that.

annotation shared(field) :Void;
# The member is a std::shared_ptr to a constant value, which is cheap to copy.

annotation type(field) :Text;
# The C++ type of the member, such as std::string for Data or std::deque for a list.

annotation initial(field) :Text;
# The C++ expression that the member has until the sender sets it.

annotation member(field) :Text;
# The C++ name of the member, if it is not the field's name in snake_case.

# ---- Generic types

struct Reply(Value) {
  # The receiver of the answer. The answer is a Value or a Status.
  id @0 :UInt64;  # A handle. 0: the sender expects no answer.
}

struct Ref(Mailbox) {
  # An actor with this mailbox. The receiver's directory decides which paths it accepts.
  path @0 :Text;  # The path of the actor, such as n1/raft. Empty: no actor.
}

struct Entry(Key, Value) {
  # A list of entries is a map.
  key @0 :Key;  # Only the first entry with this key counts.
  value @1 :Value;  # The value for the key.
}

struct Done $cpp("Done") {}
# An answer without a value.

# ---- Numbers with a type of their own. A bound struct may use the plain number instead.

struct Duration $boxed("Duration") { nanos @0 :Int64; }
struct WallTime $boxed("WallTime") { unixNanos @0 :Int64; }
struct MonoTime $boxed("MonoTime") { nanos @0 :Int64; }  # Has a meaning only on its own machine.
struct LogIndex $boxed("LogIndex") { value @0 :UInt64; }
struct MemberId $boxed("MemberId") { value @0 :UInt64; }
struct NodeEpoch $boxed("NodeEpoch") { value @0 :UInt64; }
struct Revision $boxed("Revision") { value @0 :UInt64; }
struct Term $boxed("Term") { value @0 :UInt64; }

# ---- Plain numbers where Cap'n Proto needs a pointer: optional members, answers, values of maps.

struct BoxedBool $boxed("bool") { value @0 :Bool; }
struct BoxedInt32 $boxed("int32_t") { value @0 :Int32; }
struct BoxedInt64 $boxed("int64_t") { value @0 :Int64; }
struct BoxedUInt32 $boxed("uint32_t") { value @0 :UInt32; }
struct BoxedUInt64 $boxed("uint64_t") { value @0 :UInt64; }

# ---- Errors

struct Status $converts("Status") {
  code @0 :Code;  # The kind of error, or ok.
  message @1 :Text $secret;
  # Describes the error, its object and the next step. It may quote any value.
  details @2 :StatusDetails $optional;  # The object and the fields that the error is about.
}

enum Code $cpp("Code") {
  ok @0;
  badRequest @1;
  unauthorized @2;
  forbidden @3;
  notFound @4;
  methodNotAllowed @5;
  notAcceptable @6;
  alreadyExists @7;
  conflict @8;
  gone @9;
  expired @10;
  tooLarge @11;
  unsupportedMediaType @12;
  invalid @13;
  tooManyRequests @14;
  internal @15;
  unavailable @16;
  timeout @17;
}

struct StatusDetails $cpp("StatusDetails") {
  name @0 :Text;  # The name of the object.
  group @1 :Text;  # Its API group.
  kind @2 :Text;  # Its resource, such as pods.
  uid @3 :Text;  # Its uid.
  causes @4 :List(Cause);  # The errors of single fields.
  retryAfterS @5 :Int32;  # The seconds after which the client should try again. 0: no advice.
}

struct Cause $cpp("Cause") {
  reason @0 :Text;  # The kind of error, such as FieldValueRequired.
  message @1 :Text $secret;  # The error in words, often with the value of the field.
  field @2 :Text;  # The path of the field, such as spec.replicas.
}
