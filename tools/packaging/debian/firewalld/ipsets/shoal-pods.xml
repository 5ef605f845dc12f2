<?xml version="1.0" encoding="utf-8"?>
<ipset type="hash:net">
  <description>The pod ranges of the cluster's nodes. shoald adds the entries at runtime.</description>
</ipset>
