#include "node/agent/lifecycle/environment.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::agent {
namespace {

bool is_variable_name(const std::string& name) {
  return !name.empty() && name.find('=') == std::string::npos &&
         name.find('\0') == std::string::npos;
}

std::string upper_name(std::string name) {
  for (char& c : name) c = c == '-' ? '_' : c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
  return name;
}

// {NAME}_SERVICE_HOST and _PORT, and the variables of Docker's links, which are older.
void put_service(Variables& variables, const core::Service& service) {
  const std::string name = upper_name(service.metadata.name);
  const std::string& host = service.spec.clusterIP;
  variables.put(name + "_SERVICE_HOST", host);
  if (service.spec.ports.empty()) return;
  variables.put(name + "_SERVICE_PORT", std::to_string(service.spec.ports.front().port));
  const std::string bracketed = host.find(':') == std::string::npos ? host : "[" + host + "]";
  for (const auto& port : service.spec.ports) {
    const std::string number = std::to_string(port.port);
    if (!port.name.empty()) variables.put(name + "_SERVICE_PORT_" + upper_name(port.name), number);
    std::string protocol = port.protocol.empty() ? "TCP" : port.protocol;
    const std::string link = fmt::format("{}_PORT_{}_{}", name, number, protocol);
    for (char& c : protocol) c = static_cast<char>(c + ('a' - 'A'));
    const std::string url = fmt::format("{}://{}:{}", protocol, bracketed, number);
    if (&port == &service.spec.ports.front()) variables.put(name + "_PORT", url);
    variables.put(link, url);
    variables.put(link + "_PROTO", protocol);
    variables.put(link + "_PORT", number);
    variables.put(link + "_ADDR", host);
  }
}

// Where cluster IPs are not routed, the variables name the API server of the pod's node instead.
void put_api(Variables& variables, core::Service service, const Sources& sources) {
  if (sources.routes_services) return put_service(variables, service);
  service.spec.clusterIP = sources.node_ip;
  for (auto& port : service.spec.ports) port.port = port.targetPort.number();
  put_service(variables, service);
}

// Includes the Service kubernetes, and the Services of the pod's namespace unless the pod disables
// service links.
void put_services(const core::Pod& pod, const Sources& sources, Variables& variables) {
  const auto& list = sources.services;
  if (!list) return;
  constexpr std::string_view api_name = "kubernetes", api_namespace = "default";
  bool has_own_api = false;
  auto routed = [](const core::Service& service) {
    return !service.spec.clusterIP.empty() && service.spec.clusterIP != "None";
  };
  if (pod.spec.enableServiceLinks.value_or(true))
    for (const auto& service : list(pod.metadata.namespace_)) {
      if (!routed(*service) || !variables.status().ok()) continue;
      const bool is_named_so = service->metadata.name == api_name;
      has_own_api = has_own_api || is_named_so;
      if (is_named_so && pod.metadata.namespace_ == api_namespace)
        put_api(variables, *service, sources);
      else
        put_service(variables, *service);
    }
  if (has_own_api) return;
  for (const auto& service : list(std::string(api_namespace)))
    if (service->metadata.name == api_name && routed(*service))
      put_api(variables, *service, sources);
}

class Environment {
 public:
  Environment(const core::Pod& pod, const core::Container& container, const Sources& sources)
      : pod_(pod), container_(container), sources_(sources) {}

  Result<runtime::Pairs> make() {
    put_services(pod_, sources_, out_);
    out_.put("HOSTNAME", pod_.spec.hostnameOverride.value_or(
                             pod_.spec.hostname.empty() ? pod_.metadata.name : pod_.spec.hostname));
    for (const auto& from : container_.envFrom) SHOAL_TRY(add_all(from));
    for (const auto& variable : container_.env) SHOAL_TRY(add(variable));
    SHOAL_TRY(out_.status());
    return out_.take();
  }

 private:
  Status add_all(const core::EnvFromSource& from) {
    SHOAL_TRY(out_.status());
    if (const auto& ref = from.configMapRef) {
      auto map = sources_.config_map(ref->name);
      if (!map && ref->optional.value_or(false)) return {};
      if (!map) return missing("configmap", ref->name);
      put_all(from.prefix, map->data);
    }
    if (const auto& ref = from.secretRef) {
      auto secret = sources_.secret(ref->name);
      if (!secret && ref->optional.value_or(false)) return {};
      if (!secret) return missing("secret", ref->name);
      put_all(from.prefix, secret->data);
    }
    return {};
  }

  void put_all(const std::string& prefix, const api::StringMap<std::string>& data) {
    if (!prefix.empty() && !is_variable_name(prefix)) return;
    for (auto each = data.begin(); each != data.end() && out_.status().ok(); ++each)
      if (is_variable_name(each->first)) out_.put(prefix + each->first, each->second);
  }

  Status add(const core::EnvVar& variable) {
    SHOAL_TRY(out_.status());
    if (!variable.valueFrom) {
      out_.put(variable.name, out_.expand(variable.value));
      return {};
    }
    const auto& from = *variable.valueFrom;
    if (from.configMapKeyRef) return add_config(variable.name, *from.configMapKeyRef);
    if (from.secretKeyRef) return add_secret(variable.name, *from.secretKeyRef);
    Result<std::string> text =
        Status(Code::invalid, "env " + variable.name + ": unsupported source");
    if (from.fieldRef) text = field_text(pod_, sources_, from.fieldRef->fieldPath);
    if (from.resourceFieldRef)
      text = resource_text(pod_, sources_, container_.name, *from.resourceFieldRef);
    if (!text.ok()) return text.status();
    out_.put(variable.name, std::move(*text));
    return {};
  }

  template <class Object>
  Status add_key(const std::string& name, const Object& object, const std::string& kind,
                 const std::string& object_name, const std::string& key, bool optional) {
    if (!object)
      return optional ? Status()
                      : missing(kind == "ConfigMap" ? "configmap" : "secret", object_name);
    const auto* value = object->data.get(key);
    if (!value)
      return optional ? Status()
                      : Status(Code::not_found,
                               fmt::format("couldn't find key {} in {} {}/{}", key, kind,
                                           pod_.metadata.namespace_, object_name));
    out_.put(name, *value);
    return {};
  }

  Status add_config(const std::string& name, const core::ConfigMapKeySelector& ref) {
    return add_key(name, sources_.config_map(ref.name), "ConfigMap", ref.name, ref.key,
                   ref.optional.value_or(false));
  }
  Status add_secret(const std::string& name, const core::SecretKeySelector& ref) {
    return add_key(name, sources_.secret(ref.name), "Secret", ref.name, ref.key,
                   ref.optional.value_or(false));
  }

  static Status missing(const std::string& kind, const std::string& name) {
    return {Code::not_found, fmt::format("{} \"{}\" not found", kind, name)};
  }

  const core::Pod& pod_;
  const core::Container& container_;
  const Sources& sources_;
  Variables out_;
};

}  // namespace

Variables::Variables(runtime::Pairs variables) : pairs_(std::move(variables)) {
  for (size_t i = 0; i < pairs_.size(); ++i) places_[pairs_[i].first] = i;
}

const std::string* Variables::find(std::string_view name) const {
  const auto place = places_.find(name);
  return place == places_.end() ? nullptr : &pairs_[place->second].second;
}

void Variables::put(const std::string& name, std::string value) {
  constexpr size_t bytes_per_variable = 64;
  if (!spend(bytes_per_variable + name.size() + value.size())) return;
  const auto [place, added] = places_.try_emplace(name, pairs_.size());
  if (added) pairs_.emplace_back(name, "");
  pairs_[place->second].second = std::move(value);
}

std::string Variables::expand(std::string_view text) {
  if (!spend(text.size())) return {};
  const size_t last_close = text.rfind(')');
  std::string out;
  for (size_t at = 0; at < text.size();) {
    const size_t dollar = std::min(text.find('$', at), text.size());
    out += text.substr(at, dollar - at);
    if (dollar == text.size()) break;
    const std::string_view rest = text.substr(dollar);
    if (!rest.starts_with("$(") || last_close == text.npos || last_close < dollar) {
      out += '$';
      at = dollar + (rest.starts_with("$$") ? 2 : 1);
      continue;
    }
    const std::string_view reference = rest.substr(0, rest.find(')') + 1);
    const std::string* value = find(reference.substr(2, reference.size() - 3));
    if (value && !spend(value->size())) return {};
    out += value ? std::string_view(*value) : reference;
    at = dollar + reference.size();
  }
  return out;
}

std::optional<std::string> Variables::first_without_value(std::string_view text) const {
  for (size_t at = text.find('$'); at != text.npos; at = text.find('$', at + 2)) {
    if (!text.substr(at).starts_with("$(")) continue;
    const size_t close = text.find(')', at);
    if (close == text.npos) break;
    const std::string_view name = text.substr(at + 2, close - at - 2);
    if (const auto* value = find(name); !value || value->empty()) return std::string(name);
  }
  return std::nullopt;
}

Status Variables::status() const {
  if (spent_bytes_ <= bytes_max) return {};
  return {Code::invalid,
          "the environment or the command of the container is too large; put large values into a "
          "volume, or set enableServiceLinks to false if the namespace has many Services"};
}

Result<runtime::Pairs> environment_of(const core::Pod& pod, const core::Container& container,
                                      const Sources& sources) {
  return Environment(pod, container, sources).make();
}

Result<std::vector<std::string>> probe_command(const core::Container& container,
                                               const core::ExecAction& exec) {
  Variables variables;
  for (const auto& each : container.env) variables.put(each.name, each.value);
  std::vector<std::string> command;
  for (const std::string& word : exec.command) command.push_back(variables.expand(word));
  SHOAL_TRY(variables.status());
  return command;
}

}  // namespace shoal::agent
