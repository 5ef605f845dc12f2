# A step of each build: notes the commit of the sources in the folder OUT, for `shoal --version` and for the packages.
# The files change only when their text does.

# `git archive` fills this in.
set(line "$Format:%H %ct$")
if(EXISTS ${SOURCE}/.git)
  execute_process(COMMAND git -C ${SOURCE} log -1 --no-show-signature "--format=%H %ct" OUTPUT_VARIABLE line ERROR_QUIET)
  execute_process(COMMAND git -C ${SOURCE} --no-optional-locks status --porcelain --untracked-files=no
                  OUTPUT_VARIABLE changes ERROR_QUIET)
endif()

set(commit unknown)
set(version ${VERSION}+0.unknown)
if(line MATCHES "^([0-9a-f]+) ([0-9]+)")
  string(SUBSTRING ${CMAKE_MATCH_1} 0 12 commit)
  # The time of the commit orders the versions, also in a shallow clone.
  set(ENV{SOURCE_DATE_EPOCH} ${CMAKE_MATCH_2})
  string(TIMESTAMP time %Y%m%d%H%M%S UTC)
  set(version ${VERSION}+${time}.g${commit})
endif()
if(changes)
  # Packages with different contents need different versions, or an upgrade would find nothing to do.
  execute_process(COMMAND git -C ${SOURCE} diff-index --patch --full-index HEAD OUTPUT_VARIABLE difference)
  string(SHA256 digest "${difference}")
  string(SUBSTRING ${digest} 0 8 digest)
  string(APPEND version .modified.${digest})
  string(APPEND commit ", modified")
endif()
file(CONFIGURE OUTPUT ${OUT}/package-version CONTENT "${version}\n")
file(CONFIGURE OUTPUT ${OUT}/commit.c CONTENT "const char shoal_commit[] = \"${commit}\";\n")
