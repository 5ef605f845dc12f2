#include "tools/sdk/project/describe.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include "schema/codec/mail/mail.hpp"

namespace shoal::project {

Result<external::Hello> read_hello(Process& process, const Program& program, Duration timeout) {
  const auto failure = [&](const std::string& what) {
    return Status(Code::invalid, fmt::format("{} {}", program.file, what));
  };
  const auto bytes = process.receive(timeout);
  if (bytes.status().code() == Code::timeout)
    return Status(Code::timeout,
                  fmt::format("{} has not described itself within {} s; is it a controller that "
                              "uses shoal's SDK?",
                              program.file, timeout / 1s));
  if (bytes.status().code() == Code::unavailable)
    return failure(process.ended(2s).value_or("closed its session") +
                   " before it described itself");
  auto message = bytes.ok() ? mail::decode<external::FromProgram>(*bytes) : bytes.status();
  if (!message.ok()) return failure("sent a malformed message: " + message.status().message());
  auto* hello = std::get_if<external::Hello>(&*message);
  if (!hello) return failure("did not begin its session with a hello");
  if (hello->protocol > external::protocol_version)
    return failure(
        fmt::format("needs version {} of the protocol, but this shoal knows only "
                    "version {}; upgrade shoal, or use an older SDK",
                    hello->protocol, external::protocol_version));
  return std::move(*hello);
}

Result<external::Description> describe(const Program& program) {
  SHOAL_ASSIGN(auto process,
               Process::start(program, {.session = true, .stdout_fd = STDERR_FILENO}));
  SHOAL_ASSIGN(auto hello, read_hello(*process, program));
  return std::move(hello.description);
}

}  // namespace shoal::project
