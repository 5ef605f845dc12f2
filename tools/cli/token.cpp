// `shoal token` creates, lists and revokes the tokens with which machines join a cluster.

#include <fmt/format.h>

#include "actors/cluster/admin/requests.hpp"
#include "actors/cluster/rules/join_token.hpp"
#include "schema/base/text.hpp"
#include "schema/model/api/time.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"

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

Status run_token_create(const Arguments& arguments) {
  const std::string role = arguments.get("role");
  const auto parsed = cluster::parse_join_role(role);
  if (!parsed) return {Code::bad_request, "--role is node, worker or witness, not '" + role + "'"};
  SHOAL_ASSIGN(const int64_t seconds, arguments.seconds("ttl"));
  cluster::CreateToken request{*parsed, seconds};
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
  return {Code::bad_request, "specify create, list, or revoke with the id of a token"};
}

}  // namespace

Command token_command() {
  return {
      "token",
      "(create [--role R] [--ttl DURATION] | list | revoke ID) [-o json]",
      "Creates, lists and revokes the tokens with which machines join",
      "A token works through every member, for any number of machines. It ends when it\n"
      "expires, when you revoke it, or when keys are rotated. Machines that have joined stay.\n"
      "create prints the token only once, because the cluster stores only its hash.\n\n"
      "The role limits what a machine may become:\n"
      "  node      anything\n"
      "  worker    a worker: it runs pods, but gets no keys, no replica and no vote\n"
      "  witness   a witness: it may vote, but never gets the keys\n\n"
      "  shoal token create > join-token\n"
      "  shoal token create --role witness --ttl 10m\n"
      "  shoal token revoke k3x9a1bc\n",
      with_cluster_options({{"role", "R", "for create: node, worker or witness", "node"},
                            {"ttl", "DURATION", "for create: the lifetime, up to 365d", "24h"},
                            {"pin", "SHA256", "for create: admit only the node key with this hash"},
                            node_option()}),
      run_token};
}

}  // namespace shoal::cli
