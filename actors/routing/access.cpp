#include "actors/routing/access.hpp"

#include <re2/re2.h>

#include <algorithm>

#include "schema/base/text.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/readable.hpp"
#include "storage/objects/view.hpp"

namespace shoal::routing {
namespace {

constexpr size_t users_max = 256;

bool matches(std::string_view text, const RE2& form) {
  return RE2::FullMatch({text.data(), text.size()}, form);
}

// The proxy computes hashes in threads that all tenants share.
bool is_cheap_hash(std::string_view hash) {
  static const RE2 form(R"(\$(1|apr1)\$[./0-9A-Za-z]{1,8}\$[./0-9A-Za-z]{22})"
                        R"(|\$2[aby]\$0[4-8]\$[./0-9A-Za-z]{53})"
                        R"(|\$5\$(rounds=[1-5]000\$)?[./0-9A-Za-z]{1,16}\$[./0-9A-Za-z]{43})"
                        R"(|\$6\$(rounds=[1-5]000\$)?[./0-9A-Za-z]{1,16}\$[./0-9A-Za-z]{86})"
                        R"(|\{SHA\}[+/0-9A-Za-z]{27}=)");
  return matches(hash, form);
}

// HAProxy computes every hash when it starts. Each level of bcrypt above 5 doubles the time.
size_t weight_of_users(const std::vector<User>& users) {
  size_t sum = 0;
  for (const auto& [name, hash] : users)
    sum += hash.starts_with("$2") && hash[5] > '5' ? size_t{1} << (hash[5] - '5') : 1;
  return sum;
}

// Messages name neither users nor hashes, because more people can read Events than Secrets.
Status add_user(std::string_view name, std::string_view hash, std::vector<User>& users) {
  static const RE2 name_form("[0-9A-Za-z._@+-]{1,128}");
  if (!matches(name, name_form))
    return {Code::invalid, "has a user name with characters other than letters, digits and ._@+-"};
  if (!is_cheap_hash(hash))
    return {Code::invalid,
            "has a password hash that is not supported or too slow; create it with htpasswd -B"};
  if (std::ranges::count(users, name, &User::name) == 0)
    users.push_back({std::string(name), std::string(hash)});
  if (weight_of_users(users) <= users_max) return {};
  return {Code::invalid,
          "has more than " + std::to_string(users_max) +
              " users; a user with a bcrypt cost of 6, 7 or 8 counts 2, 4 or 8 times"};
}

Status read_secret(const core::Secret& secret, bool key_for_each_user, std::vector<User>& users) {
  if (key_for_each_user) {
    for (const auto& [name, hash] : secret.data) SHOAL_TRY(add_user(name, trim(hash), users));
  } else if (const auto* file = secret.data.get("auth")) {
    for (const auto line : split_at(*file, '\n')) {
      if (trim(line).empty() || line.starts_with('#')) continue;
      const auto fields = split_at(trim(line), ':');
      SHOAL_TRY(add_user(fields[0], fields.size() > 1 ? fields[1] : "", users));
    }
  }
  if (!users.empty()) return {};
  return {Code::invalid, key_for_each_user ? "has no keys" : "has no users in the key auth"};
}

}  // namespace

Result<std::vector<User>> read_users(const objects::View& view, const BasicAuth& auth) {
  if (objects::is_unreadable(view, "/secrets/" + auth.secret_namespace + "/" + auth.secret))
    return Status(Code::internal, "the Secret " + auth.secret + " cannot be read");
  const auto secret = view.get<core::Secret>(auth.secret_namespace, auth.secret);
  std::vector<User> users;
  const Status status = secret ? read_secret(*secret, auth.key_for_each_user, users)
                               : Status(Code::not_found, "does not exist");
  if (status.ok()) return users;
  return Status(status.code(), "the Secret " + auth.secret + " " + status.message());
}

}  // namespace shoal::routing
