# YAML as Kubernetes reads it, into JSON trees. libyaml stops in yaml.cpp.
shoal_module(yaml PURE LINKS json base EXTERNAL libyaml)
