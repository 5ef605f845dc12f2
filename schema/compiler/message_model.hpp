#pragma once
// The model of a file of schema/messages: read.hpp creates it, and emit.hpp generates C++ from it.
// Plain values. C++ names are relative to the namespace shoal.

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace shoal::schema::compiler {

struct MessageField {
  std::string name;     // in the schema
  std::string member;   // the C++ name
  std::string cpp;      // the C++ type, if the struct is generated
  std::string as;       // the class of schema/codec/mail/bind.hpp that stands for its type
  std::string initial;  // the initializer of a generated member; may be empty
  uint32_t slot = 0;    // as in mail::Field
  uint32_t max = 0;
  bool secret = false;
};

struct MessageStruct {
  std::string name;      // of the generated struct; empty if the struct is bound
  std::string cpp;       // the qualified C++ type
  std::string converts;  // the C++ type that is converted to this struct; may be empty
  std::string check;     // the function that checks a decoded value; may be empty
  bool choice = false, mailbox = false;
  uint32_t data_words = 0, pointers = 0, discriminant = 0;
  std::vector<MessageField> fields;
};

struct MessageEnum {
  std::string name;  // of the generated enum; empty if the enum is bound
  std::string cpp;
  std::vector<std::string> enumerants;  // as in the schema
};

struct MessageFile {
  std::string path;    // for example schema/messages/replica.capnp
  std::string output;  // for example storage/replica/replica.capnp, without .hpp and .cpp
  std::string namespace_;
  std::set<std::string> includes;        // of the header
  std::set<std::string> table_includes;  // of the source
  std::vector<MessageEnum> enums;
  std::vector<MessageStruct> structs;  // each comes after those that it contains
};

}  // namespace shoal::schema::compiler
