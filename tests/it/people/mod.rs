//! Tests names, presence, ranks, moderation, and the settings of a team.

mod directory;
mod first_start;
mod for_later;
mod keeping_order;
mod moderation;
mod moving_in;
mod on_demand;
mod presence;
mod reachable;
mod reserved_names;
mod several_nodes;
mod user_names;
mod welcome;
