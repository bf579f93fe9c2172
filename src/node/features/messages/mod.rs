//! Messages: writing, changing and reading them. A write becomes an event in the store, and `jobs/publish.rs` delivers it.
//!
//! | file | job |
//! |---|---|
//! | `writes` | sending, editing, deleting and reacting; topics |
//! | `history` | earlier messages of a room |
//! | `pins`, `saved` | the messages that a room or a user keeps at hand |
//! | `links` | following, previewing and making a link to a message |
//! | `questions` | who can answer a question of `chat ask`, and who has |

mod history;
mod links;
mod pins;
mod questions;
mod saved;
mod writes;

pub(crate) use self::saved::saved_entry;
use crate::handler::routes;

routes! {
    Send => pipelined writes::send,
    Edit => pipelined writes::edit,
    Delete => pipelined writes::delete,
    React => pipelined writes::react,
    History => member history::history,
    Pins => member pins::page,
    Unpin => member pins::unpin,
    Save => member saved::save,
    Saved => member saved::page,
    Locate => member links::locate,
    LinkedMessage => member links::read,
    MessageAt => member links::message_at,
    Reactions => member questions::reactions,
    FindWriters => member questions::writers,
    SyncNodes => member questions::sync_nodes,
    Topic => pipelined writes::set_topic,
}
