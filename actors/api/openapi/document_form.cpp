#include "actors/api/openapi/document_form.hpp"

#include <algorithm>
#include <charconv>
#include <string>
#include <vector>

#include "schema/base/text.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view protobuf_v2 =
    "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";
constexpr std::string_view protobuf_v3 =
    "application/com.github.proto-openapi.spec.v3.v1.0+protobuf";

struct Clause {
  std::string_view type;
  double quality = 1;
};

Clause clause_of(std::string_view text) {
  Clause clause{trim(text.substr(0, text.find(';')))};
  const size_t at = text.find("q=");
  if (at != std::string_view::npos)
    std::from_chars(text.data() + at + 2, text.data() + text.size(), clause.quality);
  return clause;
}

// The clauses with the best ones first.
std::vector<Clause> clauses_of(std::string_view accept) {
  std::vector<Clause> clauses;
  while (!accept.empty()) {
    const size_t comma = std::min(accept.find(','), accept.size());
    clauses.push_back(clause_of(accept.substr(0, comma)));
    accept.remove_prefix(std::min(comma + 1, accept.size()));
  }
  std::ranges::stable_sort(clauses, std::greater<>(), &Clause::quality);
  return clauses;
}

}  // namespace

DocumentForm document_form(std::string_view accept, std::string_view version) {
  if (accept.empty()) return DocumentForm::json;
  const std::string_view protobuf = document_type(DocumentForm::protobuf, version);
  // Older clients write an @ before the version of the messages.
  std::string older(protobuf);
  older[older.find(".v1.0")] = '@';
  for (const Clause& clause : clauses_of(accept)) {
    if (clause.type == "application/json" || clause.type == "application/*" || clause.type == "*/*")
      return DocumentForm::json;
    if (clause.type == protobuf || clause.type == older) return DocumentForm::protobuf;
  }
  return DocumentForm::none;
}

std::string_view document_type(DocumentForm form, std::string_view version) {
  if (form != DocumentForm::protobuf) return "application/json";
  return version == "v2" ? protobuf_v2 : protobuf_v3;
}

}  // namespace shoal::api
