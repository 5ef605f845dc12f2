// Carries out the section `outside` of a scenario.

#include "tools/sdk/tester/fake_system.hpp"

#include <fmt/format.h>
#include <sys/mman.h>

#include <set>

#include "actors/net/http/client/client.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"

namespace shoal::tester {
namespace {

constexpr off_t log_bytes_max = 1000;
constexpr off_t list_bytes_max = 8 << 20;

std::string end_of_file(const Fd& file, off_t bytes_max) {
  const off_t size = ::lseek(file.get(), 0, SEEK_END);
  std::string text(size_t(std::clamp<off_t>(size, 0, bytes_max)), ' ');
  (void)!::pread(file.get(), text.data(), text.size(), size - off_t(text.size()));
  return text;
}

// Accepts a JSON list, a map that only wraps one, a map from ids to resources, and lines of text.
json::Array resources_in(const std::string& text) {
  json::Value all = json::parse_or_null(text);
  const bool wraps_list =
      all.is_object() && all.members().size() == 1 && all.members()[0].value.is_array();
  if (wraps_list) all = json::Value(all.members()[0].value);

  json::Array found;
  const auto add = [&](const json::Value& one) {
    if (one.is_object())
      found.push_back(one);
    else
      found.push_back(json::Members{{"value", one}});
  };
  if (all.is_array()) {
    for (const auto& one : all.elements()) add(one);
  } else if (all.is_object()) {
    for (const auto& [id, one] : all.members()) {
      add(one);
      if (!one.find("id")) found.back().set("id", id);
    }
  } else if (trim(text) != "null") {
    for (const auto line : split_at(text, '\n'))
      if (!trim(line).empty()) add(trim(line));
  }
  return found;
}

}  // namespace

State comparable_state(const Resources& resources) {
  State state;
  for (const auto& [kind, all] : resources) {
    std::map<std::string, std::multiset<std::string>> values_by_path;
    for (const auto& resource : all)
      for (const auto& [path, value] : fields_of(resource))
        if (path != "id") values_by_path[path].insert(value);

    Fields& fields = state[{kind, ""}];
    for (const auto& [path, values] : values_by_path) {
      std::string& text = fields[path];
      for (const auto& value : values) text += text.empty() ? value : ", " + value;
    }
    fields[count_field] = std::to_string(all.size());
  }
  return state;
}

std::string kind_with_loss(const Resources& before, const Resources& after) {
  for (const auto& [kind, all] : after)
    if (before.contains(kind) && all.size() < before.at(kind).size()) return kind;
  return "";
}

std::vector<std::string> FakeSystem::program_environment() const {
  constexpr std::string_view placeholder = "$PORT";
  auto all = setup_.environment;
  for (auto& variable : all)
    for (size_t at = variable.find(placeholder); at != variable.npos;
         at = variable.find(placeholder))
      variable.replace(at, placeholder.size(), std::to_string(proxy_.port()));
  return all;
}

Status FakeSystem::reset() {
  // Without a request that resets it, only a restart gives the server its first state.
  const bool restarts = setup_.reset.empty();
  if (restarts) server_.reset();
  if (restarts || !log_) log_ = Fd(::memfd_create("log", MFD_CLOEXEC));
  if (!server_ && !setup_.command.empty()) SHOAL_TRY(start_server());
  return restarts ? Status() : ask("POST", setup_.reset).status();
}

Status FakeSystem::start_server() {
  // The socket only finds a free port. It is closed at once, so that the server can take the port.
  const bool has_port = bool(listen_on_loopback(port_));
  if (!has_port || proxy_.port() == 0) return failure("gets no port");
  SHOAL_ASSIGN(server_, start_shell("exec env " + setup_.command, log_));

  const MonoTime deadline = system_clock().mono() + timeout_;
  while (!connect_to_loopback(port_)) {
    if (const auto end = server_->ended(2ms)) return failure(*end);
    if (system_clock().mono() > deadline) return failure("does not listen on 127.0.0.1:$PORT");
  }
  proxy_.forward_to(port_);
  return {};
}

Result<Resources> FakeSystem::list() {
  Resources all;
  for (const auto& [kind, request] : setup_.kinds) {
    SHOAL_ASSIGN(const std::string text, ask("GET", request));
    all[kind] = resources_in(text);
  }
  return all;
}

Result<std::unique_ptr<project::Process>> FakeSystem::start_shell(const std::string& command,
                                                                  const Fd& output) {
  const std::string script = R"(cd "$0" || exit; PATH="$0/.venv/bin:$PATH"; )" + command;
  return project::Process::start({.command = {"sh", "-c", script, folder_}},
                                 {.environment = {"PORT=" + std::to_string(port_)},
                                  .stdout_fd = output.get(),
                                  .stderr_fd = log_.get()});
}

Result<std::string> FakeSystem::ask(const std::string& method, const std::string& request) {
  const bool is_http_path = request.starts_with('/') && request.find(' ') == request.npos;
  if (is_http_path) {
    const auto answer = http::Client({.port = port_, .tls = false})
                            .send({.method = method, .target = request, .timeout = timeout_});
    if (answer.ok() && answer->status / 100 == 2) return std::string(answer->body.view());
    const auto why = answer.ok() ? std::to_string(answer->status) : answer.status().message();
    return failure(fmt::format("fails at {} {}: {}", method, request, why));
  }

  const Fd output(::memfd_create("output", MFD_CLOEXEC));
  SHOAL_ASSIGN(const auto process, start_shell(request, output));
  const std::string end = process->ended(timeout_).value_or("does not end");
  if (end == "exited with code 0") return end_of_file(output, list_bytes_max);
  return failure("fails: `" + request + "` " + end);
}

Status FakeSystem::failure(const std::string& what) const {
  return {Code::bad_request,
          with_output("The fake outside system " + what, end_of_file(log_, log_bytes_max))};
}

}  // namespace shoal::tester
