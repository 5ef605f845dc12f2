#include "actors/api/openapi/openapi.hpp"

#include <map>
#include <set>

#include "actors/api/openapi/discovery_documents.hpp"
#include "actors/api/openapi/document_form.hpp"
#include "actors/api/openapi/paths.hpp"
#include "actors/api/openapi/schemas.hpp"
#include "actors/api/openapi/swagger_document.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/kinds/kinds.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view root = "/openapi/v3";
constexpr std::string_view index_type = "text/plain; charset=utf-8";
constexpr std::string_view document_version = "v1.37.2";

// Identifies a document by its content (FNV-1a). This hash offers no protection against forgery.
std::string hash_of(std::string_view text) {
  uint64_t hash = 0xcbf29ce484222325;
  for (unsigned char c : text) hash = (hash ^ c) * 0x100000001b3;
  std::string out(16, '0');
  for (size_t i = 16; i-- > 0; hash >>= 4) out[i] = "0123456789ABCDEF"[hash & 15];
  return out;
}

void begin_document(json::Writer& out) {
  out.begin_object();
  out.plain_key("openapi");
  out.text("3.0.0");
  out.plain_key("info");
  out.begin_object();
  out.plain_key("title");
  out.text("Kubernetes");
  out.plain_key("version");
  out.text(document_version);
  out.end_object();
}

std::string document_path(const schema::Kind& kind) {
  std::string version(kind.version);
  return kind.group.empty() ? "api/" + version : "apis/" + std::string(kind.group) + "/" + version;
}

using Members = std::vector<const schema::Kind*>;

void add_subresources(const schema::Kind& kind, Schemas& schemas) {
  for (const auto& sub : kind.subresources) {
    if (sub.kind == kind.kind && sub.group == kind.group) continue;
    if (const auto* type = subresource_type(sub))
      schemas.add(*type, sub.group, sub.version, sub.kind);
  }
}

void add_to(Schemas& schemas, const schema::Kind& kind, const CustomKinds* custom) {
  if (const auto* defined = custom::as_custom(kind))
    schemas.add(*defined, custom->schema_of(*defined));
  else
    schemas.add(kind);
}

// `custom` is only needed for custom kinds.
std::string document_of(const Members& members, const CustomKinds* custom = nullptr) {
  json::Writer out(1 << 18);
  begin_document(out);
  out.plain_key("paths");
  out.begin_object();
  for (const auto* kind : members) write_paths(*kind, out);
  out.end_object();
  out.plain_key("components");
  out.begin_object();
  out.plain_key("schemas");
  Schemas schemas;
  for (const auto* kind : members) {
    add_to(schemas, *kind, custom);
    add_subresources(*kind, schemas);
  }
  schemas.write(out);
  out.end_object();
  out.end_object();
  return out.take();
}

// Together, definitions can be longer and nested more deeply than one request may be.
json::Value parse_document(const std::string& document) {
  auto tree = json::parse(document, {.size_max_bytes = 1u << 30, .depth_max = 2000});
  return tree.ok() ? std::move(*tree) : json::Value::object();
}

// The documents of custom kinds, with the kinds that each contains.
std::map<std::string, Members> custom_documents(const KindTable& kinds) {
  std::map<std::string, Members> by_path;
  for (const auto& kind : kinds)
    if (custom::as_custom(kind)) by_path[document_path(kind)].push_back(&kind);
  return by_path;
}

// A document of custom kinds changes with their definitions. It need not be written to find its
// hash.
std::string hash_of(const Members& members) {
  std::string versions;
  for (const auto* kind : members) {
    const auto& defined = *custom::as_custom(*kind);
    versions += defined.definition + "@" + defined.definition_version + " ";
  }
  return hash_of(std::string_view(versions));
}

OpenApiAnswer refused(int status) {
  OpenApiAnswer answer;
  answer.status = status;
  return answer;
}

// The headers and parameters of a request for a document.
struct DocumentRequest {
  std::string_view hash, accept, if_none_match;
};

OpenApiAnswer answer_document(std::string_view path, const std::string& hash,
                              const DocumentRequest& request,
                              const std::function<std::string()>& text) {
  const DocumentForm form = document_form(request.accept, "v3");
  if (form == DocumentForm::none) return refused(406);
  OpenApiAnswer answer;
  answer.etag = "\"" + hash + "\"";
  answer.content_type = document_type(form, "v3");
  if (!request.hash.empty() && request.hash != hash) {
    answer.status = 301;
    answer.location = std::string(root) + "/" + std::string(path) + "?hash=" + hash;
  } else if (request.if_none_match == answer.etag) {
    answer.status = 304;
  } else if (form == DocumentForm::json) {
    answer.body = text();
  } else {
    answer.body = openapi_message(parse_document(text()));
  }
  return answer;
}

const SwaggerDocument& swagger_document_of_built_in() {
  static const SwaggerDocument document = [] {
    Members members;
    for (const auto& kind : kinds()) members.push_back(&kind);
    return SwaggerDocument(parse_document(document_of(members)), document_version);
  }();
  return document;
}

OpenApiAnswer answer_swagger(const std::string& built_in_hash, const DocumentRequest& request,
                             const CustomKinds& custom) {
  const DocumentForm form = document_form(request.accept, "v2");
  if (form == DocumentForm::none) return refused(406);
  const auto documents = custom_documents(custom.kinds);
  std::string hashes = built_in_hash;
  for (const auto& [path, members] : documents) hashes += " " + path + "@" + hash_of(members);
  OpenApiAnswer answer;
  answer.etag = "\"" + hash_of(std::string_view(hashes)) + "\"";
  answer.content_type = document_type(form, "v2");
  if (request.if_none_match == answer.etag) {
    answer.status = 304;
    return answer;
  }
  const SwaggerDocument& document = swagger_document_of_built_in();
  std::vector<SwaggerPart> parts;
  for (const auto& [path, members] : documents) {
    parts.push_back(swagger_part(parse_document(document_of(members, &custom))));
    document.drop_known(parts.back());
  }
  answer.body = form == DocumentForm::json ? document.text(parts) : document.message(parts);
  return answer;
}

}  // namespace

OpenApi::OpenApi(std::span<const schema::Kind> kinds) {
  std::map<std::string, Members> by_path;
  std::set<std::string> groups;
  for (const auto& kind : kinds) {
    by_path[document_path(kind)].push_back(&kind);
    if (!kind.group.empty()) groups.emplace(kind.group);
  }
  for (const auto& [path, members] : by_path) add(path, document_of(members));
  for (const auto& document : discovery_documents({groups.begin(), groups.end()})) {
    json::Writer out;
    begin_document(out);
    write_discovery(document, out);
    out.end_object();
    add(document.path, out.take());
  }
  std::string hashes;
  for (const Document& document : documents_) hashes += document.hash;
  hash_ = hash_of(std::string_view(hashes));
}

void OpenApi::add(const std::string& path, std::string text) {
  documents_.push_back({path, hash_of(std::string_view(text)), std::move(text)});
}

std::string OpenApi::index(const KindTable& kinds) const {
  std::map<std::string, std::string> hashes;
  for (const auto& document : documents_) hashes[document.path] = document.hash;
  for (const auto& [path, members] : custom_documents(kinds)) hashes[path] = hash_of(members);
  json::Writer index;
  index.begin_object();
  index.plain_key("paths");
  index.begin_object();
  for (const auto& [path, hash] : hashes) {
    index.key(path);
    index.begin_object();
    index.plain_key("serverRelativeURL");
    index.text(std::string(root) + "/" + path + "?hash=" + hash);
    index.end_object();
  }
  index.end_object();
  index.end_object();
  return index.take();
}

std::optional<OpenApiAnswer> OpenApi::answer(std::string_view path, std::string_view hash,
                                             std::string_view accept,
                                             std::string_view if_none_match,
                                             const CustomKinds& custom) const {
  const DocumentRequest request{hash, accept, if_none_match};
  if (path == "/openapi/v2") return answer_swagger(hash_, request, custom);
  if (!path.starts_with(root)) return std::nullopt;
  path.remove_prefix(root.size());
  while (path.starts_with("/")) path.remove_prefix(1);
  if (path.empty()) {
    OpenApiAnswer answer;
    answer.content_type = index_type;
    answer.body = index(custom.kinds);
    return answer;
  }
  for (const auto& document : documents_)
    if (document.path == path)
      return answer_document(path, document.hash, request, [&] { return document.text; });
  const auto documents = custom_documents(custom.kinds);
  const auto found = documents.find(std::string(path));
  if (found == documents.end()) return refused(404);
  return answer_document(path, hash_of(found->second), request,
                         [&] { return document_of(found->second, &custom); });
}

const OpenApi& served_openapi() {
  static const OpenApi documents(kinds());
  return documents;
}

}  // namespace shoal::api
