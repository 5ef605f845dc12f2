#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "tools/sdk/project/describe.hpp"

namespace shoal::project {
namespace {

class Projects : public testing::Test {
 protected:
  void SetUp() override {
    root_ = testing::TempDir() + "projects-XXXXXX";
    ASSERT_TRUE(mkdtemp(root_.data()));
  }
  void TearDown() override { std::filesystem::remove_all(root_); }

  void put(const std::string& name, const std::string& text = "") {
    const std::filesystem::path path = root_ + "/" + name;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path) << text;
    chmod(path.c_str(), 0755);
  }

  // Returns the command and the folder, or the error, without the temporary folder.
  std::string found(const std::string& path) {
    const auto program = find_program(root_ + "/" + path);
    std::string text = program.status().message();
    if (program.ok()) {
      for (const auto& word : program->command) text += word + " ";
      text += "in " + program->folder;
    }
    for (size_t at; (at = text.find(root_)) != text.npos;) text.erase(at, root_.size());
    return text;
  }

  std::string failure_of(const std::string& script) {
    put("program", "#!/bin/sh\n" + script);
    const auto message = describe(find_program(root_ + "/program").value()).status().message();
    return message.substr(message.find(' ') + 1);
  }

  std::string root_;
};

TEST_F(Projects, FindABuiltProgram) {
  put("site/site.cpp");
  EXPECT_TRUE(found("site").starts_with("site.cpp has not been built"));
  put("build/site/site");
  for (const char* path : {"", "site", "build/site/site"})
    EXPECT_EQ(found(path), "/build/site/site in /site") << path;
  std::filesystem::remove_all(root_ + "/build");
  put("site/build/site");
  for (const char* path : {"", "site/", "site/site", "site/site.cpp", "site/build/site"})
    EXPECT_EQ(found(path), "/site/build/site in /site") << path;
}

TEST_F(Projects, FindAScript) {
  EXPECT_TRUE(found("").starts_with(" contains no controller"));
  put("renamed/site.py");
  put("renamed/site.capnp");
  EXPECT_EQ(found(""), "python3 /renamed/site.py in /renamed");
  put(".venv/bin/python");
  EXPECT_EQ(found("renamed/site"), "/.venv/bin/python /renamed/site.py in /renamed");
  put("other/other.py");
  EXPECT_EQ(found(""), " contains several controllers; name one of: other, renamed");
}

TEST_F(Projects, NoticeEditsOfScriptsAndSchemas) {
  put("site/site.py");
  const auto program = find_program(root_).value();
  const auto before = fingerprint(program);
  put("site/site_schema.pyi");
  EXPECT_EQ(fingerprint(program), before);
  put("site/site.capnp");
  EXPECT_NE(fingerprint(program), before);
}

TEST_F(Projects, IgnoreAProgramThatIsBeingLinked) {
  put("site/build/site");
  const auto program = find_program(root_ + "/site").value();
  EXPECT_NE(fingerprint(program), "");
  chmod(program.file.c_str(), 0644);
  EXPECT_EQ(fingerprint(program), "");
}

TEST_F(Projects, SayWhyAProgramHasNoDescription) {
  EXPECT_EQ(failure_of("exit 3"), "exited with code 3 before it described itself");
  EXPECT_EQ(failure_of("kill -KILL $$"), "was killed by SIGKILL before it described itself");
  EXPECT_TRUE(failure_of("echo hello, world >&$SHOAL_CONTROLLER_FD; exec sleep 600")
                  .starts_with("sent a malformed message"));
}

}  // namespace
}  // namespace shoal::project
