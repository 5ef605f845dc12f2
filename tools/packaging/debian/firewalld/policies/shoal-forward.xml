<?xml version="1.0" encoding="utf-8"?>
<!-- With a positive priority, the explicit rules of zones come first. -->
<policy target="CONTINUE" priority="100">
  <description>The traffic of the cluster that this node forwards. shoald adds the rules at runtime.</description>
  <ingress-zone name="ANY"/>
  <egress-zone name="ANY"/>
</policy>
