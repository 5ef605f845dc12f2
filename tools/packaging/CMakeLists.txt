# What `cmake --install` installs. The components are the packages of debian/control.
shoal_subfolders()

set(programs shoal shoal-backup shoal-chaos shoal-controller shoal-controller-test shoal-dns shoal-guard shoal-install
             shoal-pause shoal-shim shoal-stress shoal-test-operator shoal-ui shoal-volume-fault shoald)
add_custom_target(packaged_programs)
add_dependencies(packaged_programs ${programs} shoal-move)
set(root ${PROJECT_SOURCE_DIR})

set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME shoal)
list(TRANSFORM programs REPLACE ".+" "$<TARGET_FILE:\\0>")
install(PROGRAMS ${programs} ${PROJECT_BINARY_DIR}/bin/shoal-images DESTINATION bin)
install(PROGRAMS debian/clean_machine DESTINATION lib/shoal)
foreach(script ${root}/node/replicated/shoal-ceph ${root}/tools/move/shoal-move)
  cmake_path(GET script FILENAME name)
  string(REGEX REPLACE "-([a-z]+)$" "_\\1" modules ${script})
  install(PROGRAMS ${script} DESTINATION lib/shoal)
  install(DIRECTORY ${modules} DESTINATION lib/shoal PATTERN __pycache__ EXCLUDE)
  file(CREATE_LINK ../lib/shoal/${name} ${CMAKE_CURRENT_BINARY_DIR}/${name} SYMBOLIC)
  install(FILES ${CMAKE_CURRENT_BINARY_DIR}/${name} DESTINATION bin)
endforeach()

install(FILES debian/shoal.service DESTINATION lib/systemd/system)
install(FILES debian/container-scope.conf DESTINATION lib/systemd/system/cri-containerd-.scope.d RENAME shoal.conf)
install(FILES debian/modules.conf DESTINATION lib/modules-load.d RENAME shoal.conf)
install(FILES debian/sysusers.conf DESTINATION lib/sysusers.d RENAME shoal.conf)
install(DIRECTORY debian/firewalld DESTINATION lib)
# `shoal init` edits /etc/shoal/shoald.conf, so shoal.postinst creates it, and it is no conffile.
install(FILES debian/shoald.conf DESTINATION share/shoal)

install(FILES monitoring/alerts.yaml monitoring/dashboard.json monitoring/kube-prometheus-stack.yaml
        DESTINATION share/shoal/monitoring)
set(python ${root}/tools/sdk/python)
install(FILES ${python}/pyproject.toml ${python}/README.md DESTINATION share/shoal/sdk/python)
install(DIRECTORY ${python}/src ${python}/examples DESTINATION share/shoal/sdk/python USE_SOURCE_PERMISSIONS
        REGEX "(__pycache__|\\.egg-info|_schema\\.pyi)$" EXCLUDE)
install(FILES ${root}/CHANGELOG.md ${root}/SECURITY.md DESTINATION share/doc/shoal)
install(DIRECTORY ${root}/docs/ DESTINATION share/doc/shoal)
install(CODE "set(ENV{SHOAL_PROGRAMS} \"${PROJECT_BINARY_DIR}/bin\")
              execute_process(COMMAND \"${root}/tools/dev/site/manuals.py\" \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/share\"
                              COMMAND_ERROR_IS_FATAL ANY)")

set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME shoal-dev)
install(DIRECTORY ${PROJECT_BINARY_DIR}/sdk/ DESTINATION . USE_SOURCE_PERMISSIONS)
install(DIRECTORY ${root}/tools/sdk/cpp/template/ DESTINATION share/shoal/sdk/cpp/examples/website)
file(GLOB pages ${root}/docs/reference/controller*.md)
install(FILES ${pages} ${root}/docs/reference/cpp-sdk.md DESTINATION share/doc/shoal-dev)
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME install_script COMMAND ${Python3_EXECUTABLE} -B install_test.py WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})

add_test(NAME package_contents COMMAND ${Python3_EXECUTABLE} -B package_test.py Contents WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(package_contents PROPERTIES TIMEOUT 1200 ENVIRONMENT "SHOAL_NO_BUILD=1;SHOAL_BUILD_DIR=${PROJECT_BINARY_DIR}")
shoal_long_tests(package_contents)
