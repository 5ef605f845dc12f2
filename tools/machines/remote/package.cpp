#include "tools/machines/remote/package.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "schema/base/escaping.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/text.hpp"

namespace shoal::remote {
namespace {

constexpr Duration copy_timeout = std::chrono::minutes(30);
constexpr Duration install_timeout = std::chrono::minutes(30);

// Each upload has its own temporary file, because an interrupted one may still be running.
constexpr std::string_view upload_script = R"sh(
mkdir -p "${file%/*}"
part=$(mktemp "$file.part-XXXXXX")
trap 'rm -f "$part"' EXIT
trap 'exit 1' HUP INT PIPE TERM
cat > "$part"
if [ "$(sha256sum < "$part")" != "$digest  -" ]; then
  echo "the copy differs from the original" >&2; exit 1
fi
chmod 644 "$part"; sync "$part"; mv "$part" "$file"
)sh";

// apt needs its lists only if a dependency is missing. They may be old, so it gets a second try.
// Debug symbols depend on their exact version of shoal, so they would block any other one.
constexpr std::string_view install_script = R"sh(
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
install() {
  apt-get install -qq -y --reinstall --allow-downgrades --allow-change-held-packages \
    --no-install-recommends --no-remove -o DPkg::Lock::Timeout=600 -o Dpkg::Use-Pty=0 \
    -o Dpkg::Options::=--force-confold -o quiet=1 "$1"
}
if [ -n "$(ls /var/lib/dpkg/updates)$(dpkg --audit)" ]; then
  dpkg --force-confold --configure -a >/dev/null || true
fi
symbols=$(dpkg-query -W -f '${Version}' shoal-dbgsym 2>/dev/null || true)
if [ -n "$symbols" ] && [ "$(dpkg-deb -f "$1" Package)" = shoal ] &&
   [ "$(dpkg-deb -f "$1" Version)" != "$symbols" ]; then
  apt-get remove -qq -y -o DPkg::Lock::Timeout=600 shoal-dbgsym >/dev/null
fi
install "$1" >/dev/null 2>&1 && exit
timeout 120 apt-get update -qq -o Acquire::Retries=0 -o Acquire::http::Timeout=20 || true
install "$1"
)sh";

// apt writes to a file, so that the end of the connection cannot stop it.
constexpr std::string_view detached_script = R"sh(
mkdir -p "$folder"
log=$(mktemp)
exec 3<"$log" 4>"$log"
rm "$log"
setsid -w flock -o "$folder" sh -ec "$script" sh "$file" >&4 2>&4 </dev/null && exit
grep -v -e '^Reading ' -e '^Building ' -e '^(Reading ' -e '^debconf: ' <&3 >&2
exit 1
)sh";

// Builds $work/shoal.deb. A link with listed files below it is a folder of the package, as /lib is.
// Minimized systems omit the documentation, so md5sums is left out; dpkg computes it again.
constexpr std::string_view repack_script = R"sh(
if [ "$(dpkg-query -W -f '${db:Status-Status}' shoal 2>/dev/null)" != installed ]; then
  echo "the package shoal is not installed" >&2; exit 1
fi
work=$(mktemp -d -p /var/tmp)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT PIPE TERM
umask 022
mkdir -p "$work/files/DEBIAN"
dpkg-query -L shoal > "$work/list"
while read -r path; do
  case $path in /. | /etc/* | [!/]*) continue ;; esac
  if [ -d "$path" ] && { [ ! -L "$path" ] || grep -q "^$path/" "$work/list"; }; then
    mkdir -p "$work/files$path"
  elif [ -e "$path" ] || [ -L "$path" ]; then
    cp -a "$path" "$work/files$path"
  fi
done < "$work/list"
for name in $(dpkg-query --control-list shoal | grep -vx md5sums); do
  cp -p "$(dpkg-query --control-path shoal "$name")" "$work/files/DEBIAN/$name"
done
dpkg-query -s shoal | grep -v -e '^Status:' -e '^Config-Version:' -e '^Conffiles:' -e '^ /' \
  > "$work/files/DEBIAN/control"
dpkg-deb --root-owner-group -Zzstd -z3 --build "$work/files" "$work/shoal.deb" >/dev/null
)sh";

std::string variable(std::string_view name, std::string_view value) {
  return fmt::format("{}={}\n", name, shell_quoted(value));
}

Status with_context(const Status& status, const std::string& context) {
  return status.ok() ? status : Status(status.code(), context + ": " + status.message());
}

Status damaged(const std::string& path, const Status& why) {
  if (why.code() == Code::not_found) return why;  // dpkg-deb is missing
  return {Code::invalid, fmt::format("{} is damaged or not a Debian package ({}); download or "
                                     "build it again",
                                     path, split_at(why.message(), '\n').front())};
}

std::string needed_glibc(std::string_view depends) {
  constexpr std::string_view prefix = "libc6 (>= ";
  const size_t at = depends.find(prefix);
  if (at == depends.npos) return "";
  depends.remove_prefix(at + prefix.size());
  return std::string(depends.substr(0, depends.find_first_not_of("0123456789.")));
}

}  // namespace

Result<Package> read_package(const std::string& path) {
  std::error_code error;
  Package package;
  package.path = std::filesystem::absolute(path, error);
  package.size_bytes = std::filesystem::file_size(path, error);
  if (error) return Status(Code::invalid, "cannot read " + path + ": " + error.message());
  const auto text = output_of({"dpkg-deb", "--show", "--showformat",
                               "${Package};${Version};${Architecture};${Depends};${Installed-Size}",
                               package.path});
  if (!text.ok()) return damaged(path, text.status());
  const auto fields = split_at(*text, ';');
  if (fields.size() != 5 || fields[0] != "shoal")
    return Status(Code::invalid, fmt::format("{} is the package {}, not shoal", path, fields[0]));
  // Unpacking verifies the checksum of the compression.
  const auto listed = output_of({"dpkg-deb", "--contents", package.path});
  if (!listed.ok()) return damaged(path, listed.status());
  package.version = fields[1];
  package.architecture = fields[2];
  package.glibc = needed_glibc(fields[3]);
  package.installed_bytes = std::strtoull(std::string(fields[4]).c_str(), nullptr, 10) << 10;
  SHOAL_ASSIGN(const auto digest, output_of({"sha256sum"}, {.input_file = package.path}));
  package.sha256 = digest.substr(0, digest.find(' '));
  return package;
}

Result<std::vector<Package>> read_packages(const std::vector<std::string>& paths) {
  std::vector<Package> packages;
  for (const auto& path : paths) {
    SHOAL_ASSIGN(auto package, read_package(path));
    if (!packages.empty() && package.version != packages.front().version)
      return Status(Code::invalid,
                    fmt::format("{} has version {}, and {} has {}; name packages of one version",
                                paths.front(), packages.front().version, path, package.version));
    if (std::ranges::count(packages, package.architecture, &Package::architecture) > 0)
      return Status(Code::invalid,
                    fmt::format("{} is a second package for {}; name one for each architecture",
                                path, package.architecture));
    if (const int fd = open(path.c_str(), O_RDONLY | O_CLOEXEC); fd >= 0)
      package.path = descriptor_path(fd);
    packages.push_back(std::move(package));
  }
  return packages;
}

Result<Package> package_for(const std::vector<Package>& packages, const std::string& architecture,
                            const std::string& glibc) {
  const auto found = std::ranges::find(packages, architecture, &Package::architecture);
  if (found == packages.end())
    return Status(Code::not_found,
                  fmt::format("it needs a package for {0}; also name shoal_{0}.deb", architecture));
  if (strverscmp(glibc.c_str(), found->glibc.c_str()) >= 0) return *found;
  return Status(
      Code::conflict,
      fmt::format("it has {}, but the package needs {} or later; upgrade its operating system",
                  glibc.empty() ? "no glibc" : "glibc " + glibc, found->glibc));
}

Result<std::string> upload_package(Machine& machine, const Package& package) {
  const auto path = fmt::format("{}/shoal-{}.deb", package_folder, package.sha256.substr(0, 16));
  const auto variables = variable("file", path) + variable("digest", package.sha256);
  SHOAL_ASSIGN(const auto present,
               machine.attempt(variables + R"sh([ "$(sha256sum < "$file")" = "$digest  -" ])sh"));
  if (present.exit_code == 0) return path;
  const auto copied = machine.run(variables + std::string(upload_script),
                                  {.timeout = copy_timeout, .input_file = package.path});
  SHOAL_TRY(
      with_context(copied.status(), fmt::format("cannot copy the package to {}", package_folder)));
  return path;
}

Status install_package(Machine& machine, const std::string& path) {
  const auto script = variable("folder", package_folder) + variable("file", path) +
                      variable("script", install_script) + std::string(detached_script);
  return with_context(machine.run(script, {.timeout = install_timeout}).status(),
                      "cannot install the package");
}

// Waits for an installation that is still running.
Result<std::string> installed_version(Machine& machine) {
  const auto script = variable("folder", package_folder) + R"sh(
[ ! -d "$folder" ] || flock "$folder" true
dpkg-query -W -f '${db:Status-Status} ${Version}' shoal 2>/dev/null || true)sh";
  SHOAL_ASSIGN(const auto text, machine.run(script, {.timeout = install_timeout}));
  constexpr std::string_view complete = "installed ";
  return text.starts_with(complete) ? text.substr(complete.size()) : "";
}

Result<std::string> save_installed_package(Machine& machine) {
  const auto path = fmt::format("{}/shoal-previous.deb", package_folder);
  const auto script = variable("file", path) + std::string(repack_script) + R"sh(
mkdir -p "${file%/*}"
mv "$work/shoal.deb" "$file.new"; sync "$file.new"; mv "$file.new" "$file"
find "${file%/*}" -maxdepth 1 -type f ! -path "$file" -delete)sh";
  SHOAL_TRY(with_context(machine.run(script, {.timeout = copy_timeout}).status(),
                         "cannot save the installed package"));
  return path;
}

Status copy_installed_package(Machine& machine, const std::string& path) {
  const auto copied = machine.run(std::string(repack_script) + R"(cat "$work/shoal.deb")",
                                  {.timeout = copy_timeout, .output_file = path});
  return with_context(copied.status(), "cannot copy the package of " + machine.destination());
}

Status copy_own_package(const std::string& path) {
  return output_of({"sh", "-ec", std::string(repack_script) + R"(cat "$work/shoal.deb")"},
                   {.output_file = path})
      .status();
}

}  // namespace shoal::remote
