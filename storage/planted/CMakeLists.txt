# Known bugs that the simulator must find. Only a build with SHOAL_PLANTED_BUGS contains them.
option(SHOAL_PLANTED_BUGS "Compile in the known bugs that `sim --plant` switches on" OFF)
shoal_module(planted PURE)
# The option is in a header and not on the command line, so only the sources that include planted.hpp depend on it.
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/generated/storage/planted/option.hpp
     CONTENT "#pragma once\n#cmakedefine SHOAL_PLANTED_BUGS\n")
