#include "node/runtime/cri/messages/settings.hpp"

#include "schema/base/base64.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"

namespace shoal::runtime::cri {
namespace {

// Removes a quoted string or a bare word from the beginning of `text`, and returns its content.
std::string take_toml_word(std::string_view& text) {
  const char quote = text.starts_with('"') || text.starts_with('\'') ? text.front() : '\0';
  size_t end = quote ? 1 : text.find_first_of(".,]= ");
  while (quote && end < text.size() && text[end] != quote)
    end += quote == '"' && text[end] == '\\' ? 2 : 1;
  const std::string_view word = text.substr(0, quote ? end + 1 : end);
  text.remove_prefix(word.size());
  if (quote == '"') return std::string(json::parse_or_null(word).text_or_empty());
  return std::string(quote ? word.substr(1, word.size() - 2) : word);
}

// Reads the header of a table, such as [a."b"], or a list, such as ['a', 'b'].
json::Array toml_words(std::string_view text) {
  json::Array words;
  while (text.size() > 2 && !text.starts_with(']')) {
    text = trim(text.substr(1));
    words.emplace_back(take_toml_word(text));
  }
  return words;
}

// Numbers and Booleans become texts.
json::Value toml_tree(std::string_view dump) {
  json::Value root;
  json::Value* table = &root;
  for (std::string_view line : split_at(dump, '\n')) {
    line = trim(line);
    if (line.starts_with('[')) {
      table = &root;
      for (const json::Value& name : toml_words(line)) {
        if (!table->find(name.text())) table->set(name.text(), {});
        table = table->find(name.text());
      }
    } else if (const std::string key = take_toml_word(line); line.starts_with(" = ")) {
      line.remove_prefix(3);
      table->set(key, line.starts_with('[') ? json::Value(toml_words(line)) : take_toml_word(line));
    }
  }
  return root;
}

// Translates the TLS settings of a host in registry.configs into lines of hosts.toml.
std::string tls_lines(const json::Value& config, std::string_view host) {
  const auto& tls = json::at(json::at(json::at(config, "configs"), host), "tls");
  const auto file = [&](auto key) { return std::string(json::at(tls, key).text_or_empty()); };
  std::string text;
  if (json::text_at(tls, "insecure_skip_verify") == "true") text += "skip_verify = true\n";
  if (!file("ca_file").empty()) text += "ca = '" + file("ca_file") + "'\n";
  if (!file("cert_file").empty())
    text += "client = [['" + file("cert_file") + "', '" + file("key_file") + "']]\n";
  return text;
}

}  // namespace

ContainerdSettings parse_config_dump(std::string_view dump) {
  const json::Value root = toml_tree(dump);
  const json::Value& plugins = json::at(root, "plugins");
  // containerd 2 has split the plugin for CRI.
  const bool is_split = json::text_at(root, "version") != "2";
  const json::Value& whole = json::at(plugins, "io.containerd.grpc.v1.cri");
  const json::Value& images = is_split ? json::at(plugins, "io.containerd.cri.v1.images") : whole;
  const json::Value& pods = is_split ? json::at(plugins, "io.containerd.cri.v1.runtime") : whole;
  const json::Value &cni = json::at(pods, "cni"), &handlers = json::at(pods, "containerd");

  ContainerdSettings settings;
  for (const json::Value& plugin : json::list_at(root, "disabled_plugins"))
    for (const auto part : split_at(plugin.text(), '.'))
      if (part == "cri") settings.serves_cri = false;
  const std::string handler = json::text_at(handlers, "default_runtime_name");
  settings.systemd_cgroups =
      json::text_at(handlers, {"runtimes", handler, "options", "SystemdCgroup"}) == "true";
  settings.sandbox_image = is_split ? json::text_at(images, {"pinned_images", "sandbox"})
                                    : json::text_at(images, "sandbox_image");
  settings.snapshotter = json::text_at(is_split ? images : handlers, "snapshotter");
  settings.cni_config_dir = json::text_at(cni, "conf_dir");
  settings.cni_plugin_dirs = json::texts_at(cni, {"bin_dirs"});
  if (const auto only = json::text_at(cni, "bin_dir"); !only.empty())
    settings.cni_plugin_dirs = {only};
  settings.registries = json::at(images, "registry");
  const std::string folders = json::text_at(settings.registries, "config_path");
  settings.hosts_dir = folders.substr(0, folders.find(':'));
  // containerd 2 applies this default only when it starts.
  if (is_split && folders.empty() && json::at(settings.registries, "mirrors").is_null())
    settings.hosts_dir = "/etc/containerd/certs.d";
  return settings;
}

std::string ContainerdSettings::hosts_file(const std::string& registry) const {
  const json::Value& mirrors = json::at(registries, "mirrors");
  const json::Value& entry = json::at(mirrors, mirrors.find(registry) ? registry : "*");
  std::string hosts;
  for (const json::Value& endpoint : json::list_at(entry, "endpoint")) {
    const std::string url(endpoint.text_or_empty());
    const std::string rest = url.substr(url.find("//") == url.npos ? 0 : url.find("//") + 2);
    hosts += "[host.\"" + url + "\"]\n" + tls_lines(registries, rest.substr(0, rest.find('/')));
  }
  const std::string own = tls_lines(registries, registry);
  // CRI reaches a registry on this machine without TLS, unless it has a folder of hosts files. The
  // fallback of ctr from TLS to plain HTTP does not work in Debian's version 1.7.
  const std::string_view name = std::string_view(registry).substr(0, registry.find(':'));
  if ((name == "localhost" || name == "127.0.0.1") && own.empty() && hosts_dir.empty())
    hosts += "[host.\"http://" + registry + "\"]\n";
  return own.empty() ? hosts : own + "[host]\n" + hosts;  // containerd 1.6 needs the table
}

RegistryLogin ContainerdSettings::login(const std::string& registry) const {
  json::Value entry = json::at(registries, {"configs", registry, "auth"});
  for (const char* scheme : {"", "http://", "https://"})
    if (const auto* older = json::at(registries, "auths").find(scheme + registry)) entry = *older;
  const auto field = [&](std::string_view key) { return json::text_at(entry, key); };
  const auto pair = decode_base64(field("auth"));
  const size_t colon = pair.ok() ? pair->find(':') : std::string::npos;
  if (colon == std::string::npos) return {field("username"), field("password")};
  return {pair->substr(0, colon), pair->substr(colon + 1)};
}

}  // namespace shoal::runtime::cri
