#pragma once
// MessageTypes finds the C++ type and the binding for each type that a file of schema/messages
// uses, and adds the headers that they need to the file.

#include "schema/base/result.hpp"
#include "schema/compiler/index.hpp"
#include "schema/compiler/message_model.hpp"

namespace shoal::schema::compiler {

struct TypeUse {
  std::string cpp, as;                   // as in MessageField
  uint32_t bits = 0;                     // in the data section; 0: a pointer or Void
  bool needs_zero = false;               // a member of this type needs an initializer
  std::vector<uint64_t> contained = {};  // the structs that must be defined before it
};

class MessageTypes {
 public:
  MessageTypes(const Index& index, MessageFile& file) : index_(index), file_(file) {}

  Result<TypeUse> use(capnp::schema::Type::Reader type);
  // Returns the name of the C++ type that is generated for a struct or an enum of any file.
  std::string generated_name(uint64_t node) const;

 private:
  Result<TypeUse> use_list(capnp::schema::Type::Reader element);
  Result<TypeUse> use_generic(capnp::schema::Type::Struct::Reader type);
  Result<TypeUse> use_named(uint64_t id);

  const Index& index_;
  MessageFile& file_;
};

// The path of the generated files without .hpp and .cpp, or "" if the file has no $Mail.folder.
std::string output_of(const Index& index, capnp::schema::Node::Reader file);
std::string qualify(const std::string& namespace_, const std::string& name);

}  // namespace shoal::schema::compiler
