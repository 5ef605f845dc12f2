"""Turns a schema file into typed classes and CustomResourceDefinitions
(docs/reference/controller-schema.md)."""
