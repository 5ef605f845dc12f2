<?xml version="1.0" encoding="utf-8"?>
<!-- firewalld applies no policy to packets that are forwarded within its default zone, so pods need another one. -->
<zone>
  <description>The pods of the cluster. Add the ports of this node that they may use.</description>
  <source ipset="shoal-pods"/>
</zone>
