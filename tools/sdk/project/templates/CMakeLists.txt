# The files of a new controller, made from the templates of the SDKs.
foreach(language cpp python)
  file(GLOB files LIST_DIRECTORIES false CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tools/sdk/${language}/template/*)
  list(FILTER files EXCLUDE REGEX "\\.pyi$")  # written when the template runs in its own folder
  shoal_embed(${language}_texts shoal::project::${language}_template ${files})
endforeach()
shoal_module(controller_templates PURE SOURCES ${cpp_texts} ${python_texts} LINKS base walk controller_manifests
             EXTERNAL fmt)
