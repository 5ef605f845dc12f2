
#include "schema/base/text.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal {
namespace {

// Returns why a name such as DOMAIN\user is not that of a Windows account.
schema::FieldErrors check_windows_user(std::string_view name) {
  constexpr size_t domain_max = 255, netbios_max = 15, user_max = 104;
  const auto parts = split_at(name, '\\');
  if (name.empty()) return {"runAsUserName cannot be an empty string"};
  if (std::ranges::any_of(name, [](unsigned char c) { return c < ' ' || c == 0x7f; }))
    return {"runAsUserName cannot contain control characters"};
  if (parts.size() > 2) return {"runAsUserName cannot contain more than one backslash"};
  schema::FieldErrors errors;
  const auto refuse_if = [&](bool wrong, const char* why) {
    if (wrong) errors.push_back(std::string("runAsUserName's ") + why);
  };
  const std::string_view domain = parts.front(), user = parts.back();
  if (parts.size() == 2) {
    const bool netbios = !domain.empty() && domain.size() <= netbios_max && domain.front() != '.' &&
                         domain.find_first_of("/:*?\"<>|") == domain.npos;
    const bool dns = std::ranges::all_of(split_at(domain, '.'), [](std::string_view label) {
      return schema::check_dns1123_label(to_lower(std::string(label))).empty();
    });
    refuse_if(domain.size() > domain_max, "Domain length must be under 256 characters");
    refuse_if(!netbios && !dns, "Domain doesn't match the NetBios nor the DNS format");
  }
  refuse_if(user.empty(), "User cannot be empty");
  refuse_if(user.size() > user_max, "User length must not be longer than 104 characters");
  refuse_if(!user.empty() && user.find_first_not_of(". ") == user.npos,
            "User cannot contain only periods or spaces");
  refuse_if(user.find_first_of("\"/:;|=,+*?<>@[]") != user.npos,
            "User cannot contain the following characters: \"/\\:;|=,+*?<>@[]");
  return errors;
}

}  // namespace

void validate_security_context(const core::SecurityContext& context, const std::string& path,
                               FieldErrors& errors) {
  if (context.allowPrivilegeEscalation.value_or(true)) return;
  const auto refuse = [&](const char* what) {
    errors.push_back(
        schema::invalid(path, as_json(context),
                        std::string("cannot set `allowPrivilegeEscalation` to false and ") + what));
  };
  if (context.privileged.value_or(false)) refuse("`privileged` to true");
  if (!context.capabilities) return;
  for (const std::string& added : context.capabilities->add)
    if (added == "CAP_SYS_ADMIN") refuse("`capabilities.Add` CAP_SYS_ADMIN");
}

void validate_seccomp_profile(const core::SeccompProfile& profile, const std::string& path,
                              FieldErrors& errors) {
  if (profile.type.empty())
    errors.push_back(
        schema::required(path + ".type", "type is required when seccompProfile is set"));
  const std::string place = path + ".localhostProfile";
  const bool local = profile.type == "Localhost";
  if (local && !profile.localhostProfile)
    errors.push_back(schema::required(place, "must be set when seccomp type is Localhost"));
  else if (local)
    validate_relative_path(*profile.localhostProfile, place, errors);
  else if (profile.localhostProfile)
    errors.push_back(schema::invalid(
        place,
        "{\"Type\":" + schema::quoted(profile.type) +
            ",\"LocalhostProfile\":" + schema::quoted(*profile.localhostProfile) + "}",
        "can only be set when seccomp type is Localhost"));
}

void validate_app_armor_profile(const core::AppArmorProfile& profile, const std::string& path,
                                FieldErrors& errors) {
  if (profile.type.empty())
    errors.push_back(
        schema::required(path + ".type", "type is required when appArmorProfile is set"));
  constexpr size_t name_max_bytes = 4095;
  const std::string place = path + ".localhostProfile",
                    name = profile.localhostProfile.value_or("");
  if (profile.type == "Localhost") {
    if (name.empty())
      errors.push_back(schema::required(place, "must be set when AppArmor type is Localhost"));
    if (trim(name) != name)
      errors.push_back(
          schema::invalid(place, schema::quoted(name), "must not be padded with whitespace"));
    if (name.size() > name_max_bytes) errors.push_back(schema::too_long(place, name_max_bytes));
  } else if (profile.localhostProfile &&
             (profile.type == "RuntimeDefault" || profile.type == "Unconfined")) {
    errors.push_back(schema::invalid(place, schema::quoted(name),
                                     "can only be set when AppArmor type is Localhost"));
  }
}

void validate_windows_options(const core::WindowsSecurityContextOptions& options,
                              const std::string& path, FieldErrors& errors) {
  constexpr size_t credentials_max_bytes = 64 * 1024;
  if (const auto& name = options.gmsaCredentialSpecName)
    add_invalid(errors, path + ".gmsaCredentialSpecName", *name,
                schema::check_dns1123_subdomain(*name));
  if (const auto& text = options.gmsaCredentialSpec;
      text && (text->empty() || text->size() > credentials_max_bytes))
    add_invalid(errors, path + ".gmsaCredentialSpec", *text,
                {text->empty() ? "gmsaCredentialSpec cannot be an empty string"
                               : "gmsaCredentialSpec size must be under 64 KiB"});
  if (const auto& user = options.runAsUserName)
    add_invalid(errors, path + ".runAsUserName", *user, check_windows_user(*user));
}

}  // namespace shoal
