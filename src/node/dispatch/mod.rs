//! Admits requests, and passes them to the handlers that the features name in `routes!`.
//!
//! | file | job |
//! |---|---|
//! | `incoming`, `priority` | a line of a session or a shell: the checks of its row in the table of requests, and its place in the queue |
//! | `admin` | the lists and actions of the administration |
//! | `operator` | the requests that only the operator can make |
//! | `node_frames` | the frames that nodes send each other beside the log |

mod admin;
mod incoming;
mod node_frames;
mod operator;
mod priority;
#[cfg(test)]
pub(crate) mod tests;

pub(crate) use self::incoming::{
    handle_at_shell, handle_line, handle_request, handle_skipped, repeated_stats,
};
pub(crate) use self::node_frames::answer_peers;
pub(crate) use self::operator::handle_operator_line;
pub(crate) use self::priority::look_ahead;
