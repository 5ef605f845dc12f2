# Parses YAML into JSON trees and prints them, as Kubernetes does. Only yaml.cpp includes libyaml.
shoal_module(yaml PURE LINKS json base EXTERNAL libyaml)
