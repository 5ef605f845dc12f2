#include "actors/net/http/message.hpp"

#include <algorithm>

#include "schema/base/text.hpp"

namespace shoal::http {
namespace {

template <class Pairs>
auto find_in(const Pairs& pairs, std::string_view name) {
  return std::ranges::find_if(pairs, [name](const auto& pair) { return pair.first == name; });
}

template <class Pairs>
std::vector<std::string_view> all_in(const Pairs& pairs, std::string_view name) {
  std::vector<std::string_view> values;
  for (const auto& [key, value] : pairs) {
    if (key == name) values.push_back(value);
  }
  return values;
}

}  // namespace

void Headers::add(std::string name, std::string value) {
  constexpr size_t usual_fields = 6;
  if (fields_.empty()) fields_.reserve(usual_fields);
  fields_.emplace_back(std::move(name), std::move(value));
}

void Headers::set(std::string_view name, std::string value) {
  remove(name);
  fields_.emplace_back(std::string(name), std::move(value));
}

void Headers::remove(std::string_view name) {
  std::erase_if(fields_, [name](const Field& field) { return field.first == name; });
}

std::string_view Headers::find(std::string_view name) const {
  auto field = find_in(fields_, name);
  return field == fields_.end() ? std::string_view() : std::string_view(field->second);
}

bool Headers::has(std::string_view name) const {
  return find_in(fields_, name) != fields_.end();
}

std::vector<std::string_view> Headers::find_all(std::string_view name) const {
  return all_in(fields_, name);
}

void Query::add(std::string name, std::string value) {
  parameters_.emplace_back(std::move(name), std::move(value));
}

std::string_view Query::find(std::string_view name) const {
  auto parameter = find_in(parameters_, name);
  return parameter == parameters_.end() ? std::string_view() : std::string_view(parameter->second);
}

bool Query::has(std::string_view name) const {
  return find_in(parameters_, name) != parameters_.end();
}

std::vector<std::string_view> Query::find_all(std::string_view name) const {
  return all_in(parameters_, name);
}

size_t Response::body_size() const {
  size_t size = body.size();
  for (const Bytes& piece : rest) size += piece.size();
  return size;
}

Bytes Response::whole_body() const {
  if (rest.empty()) return body;
  auto whole = Bytes::allocate(body_size());
  // With GCC 12, std::ranges::copy would copy one byte at a time.
  char* end = std::copy_n(body.data(), body.size(), whole.data);
  for (const Bytes& piece : rest) end = std::copy_n(piece.data(), piece.size(), end);
  return std::move(whole.bytes);
}

std::vector<std::string> Headers::items(std::string_view name) const {
  std::vector<std::string> found;
  for (std::string_view value : find_all(name)) {
    while (!value.empty()) {
      const size_t comma = std::min(value.find(','), value.size());
      const std::string_view item = value.substr(0, comma);
      value.remove_prefix(std::min(comma + 1, value.size()));
      const size_t first = item.find_first_not_of(" \t");
      if (first == std::string_view::npos) continue;
      found.emplace_back(item.substr(first, item.find_last_not_of(" \t") - first + 1));
    }
  }
  return found;
}

std::string wanted_upgrade(const Request& request) {
  if (request.version != Version::http1_1) return {};
  for (const std::string& item : request.headers.items("connection"))
    if (to_lower(item) == "upgrade") return to_lower(std::string(request.headers.find("upgrade")));
  return {};
}

std::string_view reason_phrase(int status) {
  struct Row {
    int status;
    std::string_view phrase;
  };
  static constexpr Row rows[] = {
      {100, "Continue"},
      {101, "Switching Protocols"},
      {200, "OK"},
      {201, "Created"},
      {202, "Accepted"},
      {204, "No Content"},
      {301, "Moved Permanently"},
      {302, "Found"},
      {304, "Not Modified"},
      {307, "Temporary Redirect"},
      {400, "Bad Request"},
      {401, "Unauthorized"},
      {403, "Forbidden"},
      {404, "Not Found"},
      {405, "Method Not Allowed"},
      {406, "Not Acceptable"},
      {408, "Request Timeout"},
      {409, "Conflict"},
      {410, "Gone"},
      {413, "Request Entity Too Large"},
      {415, "Unsupported Media Type"},
      {422, "Unprocessable Entity"},
      {426, "Upgrade Required"},
      {429, "Too Many Requests"},
      {431, "Request Header Fields Too Large"},
      {500, "Internal Server Error"},
      {501, "Not Implemented"},
      {502, "Bad Gateway"},
      {503, "Service Unavailable"},
      {504, "Gateway Timeout"},
  };
  for (const Row& row : rows) {
    if (row.status == status) return row.phrase;
  }
  return {};
}

}  // namespace shoal::http
