// The errors for schemas of messages. schema/codec/mail/mail_test.cpp tests the generated code.

#include <capnp/serialize.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "schema/compiler/read.hpp"

namespace shoal::schema::compiler {
namespace {

std::string error_for(const std::string& declarations) {
  const std::string path = testing::TempDir() + "messages" + std::to_string(getpid()) + ".capnp";
  std::ofstream(path) << "@0xf00dfeedf00dfeed; using Mail = import \"/mail.capnp\";\n"
                      << "$Mail.folder(\"node\");\n"
                      << declarations;
  FILE* request = popen(("capnp compile -I../messages -o- " + path).c_str(), "r");
  capnp::StreamFdMessageReader message(fileno(request));
  const std::string error =
      read_messages(message.getRoot<capnp::schema::CodeGeneratorRequest>()).status().message();
  pclose(request);
  std::filesystem::remove(path);
  return error.empty() ? "" : error.substr(error.find(": ") + 2);
}

TEST(Messages, a_mistake_in_a_schema_is_named_with_its_remedy) {
  const std::pair<const char*, const char*> cases[] = {
      {"struct M $Mail.mailbox { a @0 :Void; # A.\n}", ""},
      {"struct S { a @0 :Text; }", "S.a: describe it in a comment after the semicolon"},
      {"struct S { a @0 :Int32 = 3; # A.\n}", "S.a: use $Mail.initial instead of a default value"},
      {"struct S { a @0 :List(Bool); # A.\n}", "S.a: use List(UInt8) instead of List(Bool)"},
      {"struct S { a @0 :Mail.Reply; # A.\n}",
       "S.a: the generic types are Mail.Reply(T), Mail.Ref(M), Mail.Entry(K, V)"},
      {"struct S { a @0 :T; # A.\n struct T {} }",
       "S.a: declare its type at the top level of a file"},
      {"struct M $Mail.mailbox { a @0 :Void; b @1 :Void; }",
       "M: all its fields must be in one union without a name"},
      {"struct M $Mail.mailbox { union { a @0 :Text; # A.\n b @1 :Text; # B.\n} }",
       "M.b: another message has the same type; give it a struct of its own"},
  };
  for (const auto& [declarations, error] : cases) EXPECT_EQ(error_for(declarations), error);
}

}  // namespace
}  // namespace shoal::schema::compiler
