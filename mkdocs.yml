# The documentation site. tools/docs builds it. The navigation comes from docs/README.md (tools/dev/site/hooks.py).
site_name: shoal
site_description: A container orchestrator in which every node serves the Kubernetes API
site_dir: build/site
use_directory_urls: false
hooks: [tools/dev/site/hooks.py]
watch: [docs, README.md]
theme:
  name: material
  font: false
  icon: {logo: material/fish}
  features: [navigation.tabs, navigation.top, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: teal
      toggle: {icon: material/weather-night, name: Use dark colors}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: teal
      toggle: {icon: material/weather-sunny, name: Use light colors}
extra_css: [site.css]
markdown_extensions:
  - toc: {permalink: true}
  - pymdownx.highlight: {guess_lang: false}
  - pymdownx.superfences
  - sane_lists
