// `shoal completion`. The scripts ask `shoal --complete` for the candidates, so they need no update
// when commands change.

#include "tools/cli/command.hpp"

namespace shoal::cli {
namespace {

constexpr std::pair<std::string_view, std::string_view> completion_scripts[] = {
    {"bash", R"script(_shoal() {
  local words=("${COMP_WORDS[@]:1:COMP_CWORD}")
  mapfile -t COMPREPLY < <("${COMP_WORDS[0]}" --complete "${words[@]}" 2>/dev/null | cut -f 1)
}
complete -o default -F _shoal shoal
)script"},
    {"zsh", R"script(#compdef shoal
_shoal() {
  local -a found
  found=(${(f)"$($words[1] --complete "${(@)words[2,CURRENT]}" 2>/dev/null | tr '\t' :)"})
  if (( $#found )); then _describe shoal found; else _files; fi
}
if [[ $funcstack[1] == _shoal ]]; then _shoal; else compdef _shoal shoal; fi
)script"},
    {"fish", R"script(function __shoal_candidates
  set -l words (commandline -opc)
  set -l partial (commandline -ct)
  $words[1] --complete $words[2..-1] "$partial" 2>/dev/null
end
complete -c shoal -f -n 'count (__shoal_candidates) >/dev/null' -a '(__shoal_candidates)'
)script"},
};

Status print_completion(const Arguments& arguments) {
  for (const auto& [shell, script] : completion_scripts) {
    if (arguments.words() != std::vector{std::string(shell)}) continue;
    print(std::string(script));
    return {};
  }
  return {Code::bad_request, "name one shell: bash, zsh or fish"};
}

}  // namespace

Command completion_command() {
  return {.name = "completion",
          .usage = "(bash | zsh | fish)",
          .summary = "Prints a script with which a shell completes commands and flags",
          .help =
              "The package installs these scripts. Without it, add one of these lines to the\n"
              "startup file of your shell:\n\n"
              "  source <(shoal completion bash)\n"
              "  source <(shoal completion zsh)\n"
              "  shoal completion fish | source\n",
          .options = {},
          .run = print_completion};
}

}  // namespace shoal::cli
