#include "schema/oci/loadable.hpp"

#include <fmt/format.h>

#include "schema/base/json/writer.hpp"
#include "schema/oci/digest.hpp"

namespace shoal::oci {
namespace {

constexpr size_t block_bytes = 512;

// Only these members are written: Go ignores the case of keys, so any other one could replace them.
Loadable with_documents(Loadable layers, const std::string& name, const Variant& variant) {
  json::Array files, diff_ids(variant.diff_ids.begin(), variant.diff_ids.end());
  for (const TarFile& layer : layers) files.emplace_back(layer.name);
  const json::Value config =
      json::Members{{"architecture", variant.architecture},
                    {"os", "linux"},
                    {"config", variant.settings},
                    {"rootfs", json::Members{{"type", "layers"}, {"diff_ids", diff_ids}}}};
  const json::Value image = json::Members{
      {"Config", "config.json"}, {"RepoTags", json::Array(1, name)}, {"Layers", files}};
  layers.push_back({"config.json", json::print(config)});
  // It comes last, so that containerd refuses an archive that ends early.
  layers.push_back({"manifest.json", json::print(json::Array(1, image))});
  return layers;
}

}  // namespace

std::string tar_header(const TarFile& file) {
  constexpr size_t mode_at = 100, size_at = 124, sum_at = 148, type_at = 156, magic_at = 257;
  constexpr uint64_t octal_end = uint64_t{1} << 33;
  std::string header(block_bytes, '\0');
  const auto put = [&](size_t at, std::string_view text) { header.replace(at, text.size(), text); };
  put(0, file.name);
  put(mode_at, "0000755");
  if (file.size < octal_end) {
    put(size_at, fmt::format("{:011o}", file.size));
  } else {
    header[size_at] = '\x80';  // the size follows in binary
    for (size_t i = 0; i < 8; ++i) header[size_at + 11 - i] = char(file.size >> (8 * i));
  }
  put(type_at, "0");
  put(magic_at, "ustar  ");
  put(sum_at, "        ");
  unsigned sum = 0;
  for (const unsigned char byte : header) sum += byte;
  put(sum_at, fmt::format("{:06o}", sum) + '\0');
  return header;
}

std::string tar_padding(const TarFile& file) {
  return std::string((block_bytes - file.size % block_bytes) % block_bytes, '\0');
}

std::string tar_end() {
  return std::string(2 * block_bytes, '\0');
}

Loadable owned_image(const std::string& name, const std::string& owner, const Variant& variant,
                     const std::vector<std::string>& paths) {
  Loadable layers = {{"owner.tar", tar_end() + owner}};
  for (size_t i = 0; i < paths.size(); ++i)
    layers.push_back({fmt::format("{}.tar", i), "", paths[i], variant.layers.at(i).size});
  Variant owned = variant;
  owned.diff_ids.insert(owned.diff_ids.begin(), digest_of(layers.front().content));
  return with_documents(std::move(layers), name, owned);
}

Loadable pause_image(const std::string& name, std::string program) {
  const TarFile file{"pause", std::move(program)};
  const TarFile layer{"0.tar", tar_header(file) + file.content + tar_padding(file) + tar_end()};
  Variant variant;
  variant.architecture = own_architecture();
  variant.diff_ids.push_back(digest_of(layer.content));
  variant.settings =
      json::Members{{"User", "65535:65535"}, {"Entrypoint", json::Array(1, "/pause")}};
  return with_documents({layer}, name, variant);
}

std::string_view own_architecture() {
#if defined(__x86_64__)
  return "amd64";
#elif defined(__aarch64__)
  return "arm64";
#else
#error "Add the name that Go has for this architecture."
#endif
}

}  // namespace shoal::oci
