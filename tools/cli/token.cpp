// `shoal token` creates, lists and revokes the tokens with which machines join a cluster.

#include <fmt/format.h>

#include "actors/cluster/rules/join_token.hpp"
#include "schema/base/json/parse.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"

namespace shoal::cli {
namespace {

constexpr Duration token_timeout = std::chrono::seconds(15);

Result<std::string> ask_tokens(const Arguments& arguments, const std::string& request) {
  SHOAL_ASSIGN(auto link, link_to_node(arguments));
  SHOAL_ASSIGN(const auto answer,
               link->ask(PeerFrame::join_tokens, Bytes::copy(request), token_timeout));
  return std::string(answer.view());
}

std::string_view token_field(const json::Value& token, std::string_view name) {
  const json::Value* value = token.find(name);
  return value ? value->text_or_empty() : "";
}

Status run_token_create(const Arguments& arguments) {
  const std::string role = arguments.get("role");
  if (!cluster::parse_join_role(role))
    return {Code::bad_request, "--role is node, edge or witness, not '" + role + "'"};
  SHOAL_ASSIGN(const int64_t seconds, arguments.seconds("ttl"));
  SHOAL_ASSIGN(const auto answer,
               ask_tokens(arguments, fmt::format("create {} {}", role, seconds)));
  SHOAL_ASSIGN(const auto token, json::parse(answer));
  print_secret(fmt::format("{}\n", arguments.json() ? answer : token_field(token, "token")));
  if (!arguments.json())
    say(fmt::format(
        "token {} is valid until {}. On the new machine, save it in a private FILE and run:\n"
        "  shoald{} --join {} --token-file FILE --advertise ITS-ADDRESS",
        token_field(token, "id"), token_field(token, "expires"), role == "node" ? "" : " --" + role,
        token_field(token, "join")));
  return {};
}

Status run_token_list(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto answer, ask_tokens(arguments, "list"));
  SHOAL_ASSIGN(const auto tokens, json::parse(answer));
  if (!tokens.is_array()) return {Code::internal, "the answer is not a list of tokens"};
  std::string table = fmt::format("{:<10} {:<8} {}\n", "ID", "ROLE", "EXPIRES");
  for (const auto& token : tokens.elements())
    table += fmt::format("{:<10} {:<8} {}\n", token_field(token, "id"), token_field(token, "role"),
                         token_field(token, "expires"));
  print(arguments.json() ? answer + "\n" : table);
  return {};
}

Status run_token_revoke(const Arguments& arguments, const std::string& id_or_token) {
  const auto token = cluster::parse_token(id_or_token);
  const std::string id = token.ok() ? token->id : id_or_token;
  SHOAL_TRY(ask_tokens(arguments, "revoke " + id));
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
  return {"token",
          "(create [--role R] [--ttl DURATION] | list | revoke ID) [-o json]",
          "Creates, lists and revokes the tokens with which machines join",
          "A token works through every member, for any number of machines. It ends when it\n"
          "expires, when you revoke it, or when keys are rotated. Machines that have joined stay.\n"
          "create prints the token only once, because the cluster stores only its hash.\n\n"
          "The role limits what a machine may become:\n"
          "  node      anything\n"
          "  edge      an edge node: it gets the cluster's keys, but never a replica or a vote\n"
          "  witness   a witness: it may vote, but never gets the keys\n\n"
          "  shoal token create > join-token\n"
          "  shoal token create --role witness --ttl 10m\n"
          "  shoal token revoke k3x9a1bc\n",
          with_cluster_options({{"role", "R", "for create: node, edge or witness", "node"},
                                {"ttl", "DURATION", "for create: the lifetime, up to 365d", "24h"},
                                node_option()}),
          run_token};
}

}  // namespace shoal::cli
