# shellcheck shell=bash
# Runs a program that others publish. It is fetched once into .cache/ and checked by its digest. A program of the
# same name on PATH may have any version, so it is never used. tools/kubectl and tools/helm source this file.
root=$(cd "$(dirname "$0")/.." && pwd)

# run_fetched NAME VERSION SHA256 NEEDS ARGS...
# If the program is not there, calls the function fetch in an empty folder. It must create the file NAME there.
run_fetched() {
  local name=$1 version=$2 digest=$3 needs=$4
  shift 4
  local program=$root/.cache/$name-$version
  [ -x "$program" ] || fetch_once
  exec "$program" "$@"
}

fetch_once() {
  mkdir -p "$root/.cache"
  exec 9>"$root/.cache/$name.lock"
  flock 9
  if [ ! -x "$program" ]; then
    folder=$(mktemp -d "$root/.cache/fetch.XXXXXX")
    trap 'rm -rf "$folder"' EXIT
    echo "$name: fetching version $version" >&2
    (cd "$folder" && fetch) || {
      echo "$name: could not fetch version $version: it takes $needs and a network; or put the program itself" \
        "at $program" >&2
      exit 1
    }
    echo "$digest  $folder/$name" | sha256sum --check --quiet - ||
      { echo "$name: the file fetched is not $name $version as it was published" >&2; exit 1; }
    chmod 755 "$folder/$name"
    mv "$folder/$name" "$program"
    rm -rf "$folder"
    trap - EXIT
  fi
  exec 9>&-
}
