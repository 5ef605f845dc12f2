#pragma once
// Decides which external address a node has, and how it gets into the Node. Pure.

#include "node/network/rules/cards.hpp"
#include "schema/kinds/core/node.hpp"
#include "storage/objects/plan.hpp"

namespace shoal::network {

// Returns a public address of the machine: `node_ip`, or else the first one on a card. The API
// address does not count, because it moves to other machines.
std::optional<uint32_t> detect_external_address(std::span<const Card> cards, uint32_t node_ip,
                                                std::optional<uint32_t> api_address);

// Returns the next write that gives the Node the external address `own`, or takes the former one
// away. An address that another program has written stays. It comes after one that the node was
// `told`, and replaces one that the node has detected.
std::optional<objects::Operation> next_address_write(core::Node node, std::optional<uint32_t> own,
                                                     bool told);

}  // namespace shoal::network
