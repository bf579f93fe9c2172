//! Chooses a node, connects to it, and makes requests.
//!
//! [`target`] decides whether a command acts with an account or as the operator. With an account, it uses a
//! [`script_client`] at one of the nodes of [`node_choice`]. As the operator, it uses a [`control_client`] on this machine.
//! [`context`] does all this for the commands of the form `chat NOUN VERB`. `together` sends a session's requests, also several
//! in one round trip.

pub(super) mod address_prompt;
pub(super) mod asking;
pub(super) mod catch_up;
pub(super) mod context;
pub(super) mod control_client;
pub(super) mod file_servers;
pub(super) mod import_host;
pub(super) mod node_choice;
pub(super) mod page_list;
pub(super) mod requests;
pub(super) mod room_lookup;
pub(super) mod script_client;
pub(super) mod target;
mod together;
pub(super) mod trial_check;
