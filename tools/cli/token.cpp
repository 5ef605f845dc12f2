// `shoal token` manages the tokens with which machines join a cluster.

#include <fmt/format.h>

#include "actors/cluster/admin/requests.hpp"
#include "actors/cluster/identity/join_key.hpp"
#include "schema/base/files.hpp"
#include "schema/base/text.hpp"
#include "schema/model/api/time.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/machine_options.hpp"
#include "tools/cli/prepared_tokens.hpp"

namespace shoal::cli {
namespace {

constexpr Duration token_timeout = std::chrono::seconds(15);

template <class Request>
Result<AnswerTo<Request>> ask_tokens(const Arguments& arguments, Request request) {
  SHOAL_ASSIGN(auto link, link_to_node(arguments));
  return cluster::ask_node(*link, std::move(request), token_timeout);
}

std::string expiry_of(const cluster::ListedToken& token) {
  return api::Time::from_unix_ns(to_unix_ns(token.expires)).to_string();
}

std::string token_members(const cluster::ListedToken& token) {
  return fmt::format(R"("id":{},"role":"{}","expires":"{}")", local::json_quoted(token.id),
                     cluster::join_role_name(token.role), expiry_of(token));
}

Result<cluster::JoinRole> token_role_of(const Arguments& arguments) {
  const std::string role = arguments.get("role");
  const auto parsed = cluster::parse_join_role(role);
  if (parsed) return *parsed;
  return Status(Code::bad_request, "--role is node, worker or witness, not '" + role + "'");
}

Status run_token_create(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto role, token_role_of(arguments));
  SHOAL_ASSIGN(const int64_t seconds, arguments.seconds("ttl"));
  cluster::CreateToken request{role, seconds};
  request.pin = arguments.get("pin");
  SHOAL_ASSIGN(const auto made, ask_tokens(arguments, request));
  if (arguments.json()) {
    print_secret(fmt::format("{{\"token\":{},{},\"join\":{}}}\n", local::json_quoted(made.token),
                             token_members(made.listed), local::json_quoted(made.join)));
    return {};
  }
  print_secret(made.token + "\n");
  say(fmt::format(
      "token {} is valid until {}. On the new machine, save it in a private FILE and run:\n"
      "  shoal join {} --token-file FILE",
      made.listed.id, expiry_of(made.listed), made.join));
  return {};
}

Status run_token_prepare(const Arguments& arguments, const std::string& path) {
  SHOAL_ASSIGN(const auto role, token_role_of(arguments));
  SHOAL_ASSIGN(const int64_t seconds, arguments.seconds("ttl"));
  if (seconds < 1 || seconds > cluster::join_token_life_max / 1s)
    return {Code::bad_request, "--ttl must be between 1s and 365d"};
  if (arguments.has("pin")) return {Code::bad_request, "--pin is only for `shoal token create`"};
  if (path == "-") return {Code::bad_request, "name a file; the token itself goes to stdout"};
  std::string lines;
  if (!read_file(path, 1).empty()) {
    SHOAL_ASSIGN(const auto earlier, read_prepared_tokens(path));
    for (const auto& each : earlier) {
      if (each.expires <= system_clock().wall())
        return {Code::conflict, path + " has an expired token, so `shoal init` would refuse it; " +
                                    "delete the file, or name a new one"};
      lines += cluster::print_prepared(each) + "\n";
    }
  }
  SHOAL_ASSIGN(const auto made, cluster::prepare_token(role, system_clock().wall() + seconds * 1s));
  SHOAL_TRY(write_private_file(path, lines + cluster::print_prepared(made.second) + "\n"));
  const std::string token = cluster::print_token(made.first);
  const cluster::ListedToken listed{made.second.id, role, made.second.expires};
  print_secret(arguments.json()
                   ? fmt::format("{{\"token\":\"{}\",{}}}\n", token, token_members(listed))
                   : token + "\n");
  if (!arguments.json())
    say(
        fmt::format("token {} is valid until {}. Keep {} secret, and create the cluster with:\n"
                    "  shoal init --tokens FILE",
                    listed.id, expiry_of(listed), path));
  return {};
}

Status run_token_import(const Arguments& arguments, const std::string& path) {
  SHOAL_ASSIGN(const auto tokens, read_prepared_tokens(path));
  SHOAL_ASSIGN(const auto imported, import_tokens(arguments, tokens));
  if (arguments.json()) print(imported + "\n");
  return {};
}

Status run_token_list(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto tokens, ask_tokens(arguments, cluster::ListTokens{}));
  std::vector<TableRow> rows = {{"ID", "ROLE", "EXPIRES"}};
  std::string objects;
  for (const auto& token : tokens) {
    rows.push_back({token.id, std::string(cluster::join_role_name(token.role)), expiry_of(token)});
    objects += (objects.empty() ? "{" : ",{") + token_members(token) + "}";
  }
  print(arguments.json() ? "[" + objects + "]\n" : format_table(rows));
  return {};
}

Status run_token_revoke(const Arguments& arguments, const std::string& id_or_token) {
  const auto token = cluster::parse_token(id_or_token);
  const std::string id = token.ok() ? token->id : id_or_token;
  SHOAL_TRY(ask_tokens(arguments, cluster::RevokeToken{id}));
  print(arguments.json() ? fmt::format("{{\"revoked\":{}}}\n", local::json_quoted(id))
                         : fmt::format("token {} is revoked\n", id));
  return {};
}

Status run_token(const Arguments& arguments) {
  const auto& words = arguments.words();
  if (words.size() == 1 && words[0] == "create") return run_token_create(arguments);
  if (words.size() == 1 && words[0] == "list") return run_token_list(arguments);
  if (words.size() == 2 && words[0] == "revoke") return run_token_revoke(arguments, words[1]);
  if (words.size() == 2 && words[0] == "prepare") return run_token_prepare(arguments, words[1]);
  if (words.size() == 2 && words[0] == "import") return run_token_import(arguments, words[1]);
  return {Code::bad_request, "specify create, list, revoke ID, prepare FILE or import FILE"};
}

}  // namespace

Result<std::vector<cluster::PreparedToken>> read_prepared_tokens(const std::string& path) {
  SHOAL_ASSIGN(const std::string text, read_file_or_input(path));
  std::vector<cluster::PreparedToken> tokens;
  for (const auto line : split_at(trim(text), '\n')) {
    const auto token = cluster::parse_prepared(line);
    if (!token.ok()) return Status(Code::bad_request, path + ": " + token.status().message());
    tokens.push_back(*token);
  }
  return tokens;
}

Result<std::string> import_tokens(const Arguments& arguments,
                                  const std::vector<cluster::PreparedToken>& tokens) {
  std::string objects;
  for (const auto& token : tokens) {
    const auto listed = ask_tokens(arguments, cluster::ImportToken{cluster::print_prepared(token)});
    if (listed.status().code() == Code::expired) {
      say(listed.status().message());
      continue;
    }
    SHOAL_TRY(listed);
    say(fmt::format("token {} with the role {} is valid until {}", listed->id,
                    cluster::join_role_name(listed->role), expiry_of(*listed)));
    objects += (objects.empty() ? "{" : ",{") + token_members(*listed) + "}";
  }
  if (!objects.empty()) return "[" + objects + "]";
  return Status(Code::expired, "no token was imported; run `shoal token create` instead");
}

Command token_command() {
  return {
      "token",
      "(create | list | revoke ID | prepare FILE | import FILE) [--role R] [--ttl DURATION] [-o "
      "json]",
      "Creates, lists and revokes the tokens with which machines join",
      "A token works through every member, for any number of machines. It ends when it\n"
      "expires, when you revoke it, or when keys are rotated. Machines that have joined stay.\n"
      "create prints the token only once, because the cluster stores only its hash.\n\n"
      "prepare needs no cluster. It prints a token, and adds the cluster's half of it to FILE. "
      "The\n"
      "token works once a cluster has that file, from `shoal init --tokens FILE` or from import.\n"
      "Keep FILE secret. Importing it again renews its tokens after a rotation or a revocation.\n\n"
      "The role limits what a machine may become:\n"
      "  node      anything\n"
      "  worker    a worker: it runs pods, but gets no keys, no replica and no vote\n"
      "  witness   a witness: it may vote, but never gets the keys\n\n"
      "  shoal token create > join-token\n"
      "  shoal token create --role witness --ttl 10m\n"
      "  shoal token revoke k3x9a1bc\n"
      "  shoal token prepare tokens --role worker --ttl 90d > worker-token\n",
      with_cluster_options({{"role", "R", "of a new token: node, worker or witness", "node"},
                            {"ttl", "DURATION", "of a new token: the lifetime, up to 365d", "24h"},
                            {"pin", "SHA256", "for create: admit only the node key with this hash"},
                            node_option()}),
      run_token};
}

}  // namespace shoal::cli
