<?xml version="1.0" encoding="utf-8"?>
<ipset type="hash:ip">
  <description>The addresses of the cluster's nodes. shoald adds the entries at runtime.</description>
</ipset>
