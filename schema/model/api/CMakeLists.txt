# Kubernetes' scalar formats as value types: quantities, times, int-or-string, raw JSON, string maps.
shoal_module(values PURE LINKS base)
