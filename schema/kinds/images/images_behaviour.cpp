// Validation and table cells of PushedImages and of the ImageConfig.

#include <algorithm>

#include "schema/codec/oci/digest.hpp"
#include "schema/codec/oci/name.hpp"
#include "schema/codec/pkix/pem.hpp"
#include "schema/codec/pkix/x509.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/kinds/images/image_constants.hpp"
#include "schema/model/walk/names.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal {
namespace {

void validate_image_blob(const images::ImageBlob& blob, const std::string& path,
                         FieldErrors& errors) {
  if (!blob.digest.empty() && !oci::is_digest(blob.digest))
    errors.push_back(schema::invalid(path + ".digest", schema::quoted(blob.digest),
                                     "must be sha256: and 64 lower-case hexadecimal digits"));
  if (blob.size < 1 || uint64_t(blob.size) > images::blob_bytes_max)
    errors.push_back(schema::invalid(path + ".size", std::to_string(blob.size),
                                     "must be from 1 byte to 64 GiB"));
}

void validate_pushed_image(const images::PushedImageSpec& spec, const std::string& path,
                           FieldErrors& errors) {
  const auto name = oci::parse_name(spec.image);
  if (!spec.image.empty() && (!name.ok() || !name->digest.empty() || name->text() != spec.image))
    errors.push_back(schema::invalid(path + ".image", schema::quoted(spec.image),
                                     "must be a name with a tag and no digest, such as app:1"));
  if (!spec.digest.empty() &&
      !std::ranges::count(spec.blobs, spec.digest, &images::ImageBlob::digest))
    errors.push_back(schema::invalid(path + ".digest", schema::quoted(spec.digest),
                                     "must be the digest of one of the blobs"));
}

// The result is written into a TOML file between quotes, so it allows only plain characters.
bool is_mirror_url(std::string_view url) {
  if (!url.starts_with("https://") && !url.starts_with("http://")) return false;
  url.remove_prefix(url.find("//") + 2);
  const std::string host(url.substr(0, url.find('/')));
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) || std::string_view("/._-~").find(char(c)) != std::string_view::npos;
  };
  return url.size() <= 512 && (oci::is_registry(host) || oci::is_registry(host + ":443")) &&
         std::ranges::all_of(url.substr(host.size()), is_plain);
}

bool has_only_certificates(std::string_view pem) {
  size_t count = 0;
  for (; const auto block = pkix::next_pem_block(pem); ++count)
    if (block->type != "CERTIFICATE" || !pkix::is_authority_certificate(block->bytes).has_value())
      return false;
  return count > 0;
}

void validate_image_registry(const images::ImageRegistry& registry, const std::string& path,
                             FieldErrors& errors) {
  if (!registry.host.empty() && registry.host != "*" &&
      (registry.host.size() > 200 || !oci::is_registry(registry.host)))
    errors.push_back(schema::invalid(
        path + ".host", schema::quoted(registry.host),
        "must be * or a host with an optional port, such as registry.example.com:5000"));
  const auto& mirrors = registry.mirrors;
  for (size_t i = 0; i < mirrors.size() && errors.size() < schema::causes_max; ++i) {
    const std::string field = path + ".mirrors[" + std::to_string(i) + "]";
    if (!is_mirror_url(mirrors[i]))
      errors.push_back(schema::invalid(
          field, "",
          "must be a URL without a login or a query, such as https://mirror.example.com"));
    else if (std::count(mirrors.begin(), mirrors.begin() + ptrdiff_t(i), mirrors[i]))
      errors.push_back(schema::duplicate(field, schema::quoted(mirrors[i])));
  }
  if (registry.mirrorsOnly && mirrors.empty())
    errors.push_back(schema::required(path + ".mirrors", "mirrorsOnly needs a mirror"));
  if (registry.plainHTTP && (registry.host == "*" || registry.mirrorsOnly))
    errors.push_back(schema::forbidden(path + ".plainHTTP",
                                       "may not be combined with the host * or mirrorsOnly"));
  if (!registry.ca.empty() && !has_only_certificates(registry.ca))
    errors.push_back(
        schema::invalid(path + ".ca", "", "must consist of certificates in PEM format"));
}

void validate_image_logins(const images::ImageLogins& logins, const std::string& path,
                           FieldErrors& errors) {
  if (!logins.secretName.empty() && !schema::check_dns1123_subdomain(logins.secretName).empty())
    errors.push_back(schema::invalid(path + ".secretName", schema::quoted(logins.secretName),
                                     "must be the name of a Secret in kube-system"));
  if (logins.namespaces.empty())
    errors.push_back(
        schema::required(path + ".namespaces", "say who may use it; * stands for all"));
  const auto wrong = std::ranges::find_if(logins.namespaces, [](const std::string& name) {
    return name != "*" && !schema::check_dns1123_label(name).empty();
  });
  if (wrong != logins.namespaces.end())
    errors.push_back(schema::invalid(path + ".namespaces", schema::quoted(*wrong),
                                     "must be * or the name of a namespace"));
}

void validate_image_config(const images::ImageConfig& config, const std::string&,
                           FieldErrors& errors) {
  if (config.metadata.name != images::config_name)
    errors.push_back(schema::invalid("metadata.name", schema::quoted(config.metadata.name),
                                     "must be cluster, because there is only one ImageConfig"));
  if (const auto& limit = config.spec.namespaceLimit; limit && limit->sign() < 0)
    errors.push_back(schema::invalid("spec.namespaceLimit", schema::quoted(limit->to_string()),
                                     "must not be negative"));
}

constexpr schema::Rules pushed_image_rules[] = {
    rules_of<images::ImageBlob, nullptr, validate_image_blob>(),
    rules_of<images::PushedImageSpec, nullptr, validate_pushed_image>()};

constexpr schema::Rules image_config_rules[] = {
    rules_of<images::ImageRegistry, nullptr, validate_image_registry>(),
    rules_of<images::ImageLogins, nullptr, validate_image_logins>(),
    rules_of<images::ImageConfig, nullptr, validate_image_config>()};

void write_image_size(const schema::Box& object, const AgeFormatter&, json::Writer& out) {
  out.text(images::size_text(images::bytes_of(object.as<images::PushedImage>())));
}

constexpr Cell pushed_image_cells[] = {{"Size", write_image_size}};

}  // namespace

const Behaviour images::PushedImage::behaviour{.rules = pushed_image_rules,
                                               .cells = pushed_image_cells};
const Behaviour images::ImageConfig::behaviour{.rules = image_config_rules};

std::vector<std::string> images::login_secrets(const ImageRegistry& registry,
                                               std::string_view namespace_) {
  std::vector<std::string> names;
  for (const ImageLogins& each : registry.logins)
    if (std::ranges::count(each.namespaces, "*") || std::ranges::count(each.namespaces, namespace_))
      names.push_back(each.secretName);
  return names;
}

uint64_t images::bytes_of(const PushedImage& image) {
  uint64_t sum = 0;
  for (const ImageBlob& blob : image.spec.blobs) sum += uint64_t(blob.size);
  return sum;
}

std::string images::size_text(uint64_t bytes) {
  if (bytes < 1024) return std::to_string(bytes) + " B";
  const int unit = bytes >> 30 ? 3 : bytes >> 20 ? 2 : 1;
  const auto tenths = uint64_t(double(bytes) * 10 / double(uint64_t{1} << (10 * unit)) + 0.5);
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " " + "KMG"[unit - 1] +
         "iB";
}

}  // namespace shoal
