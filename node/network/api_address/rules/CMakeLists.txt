# Decides which node has the API address, and encodes the packets and the nftables rules for it. Pure.
shoal_module(api_address_rules PURE LINKS base network_rules EXTERNAL fmt)
