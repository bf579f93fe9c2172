//! Search. The store keeps the index, in a file and a thread of its own; this feature decides where a user may search.
//!
//! `requests` has the handlers, and `authors` finds the people of a `from:` filter.

mod authors;
mod requests;

use crate::handler::routes;

routes! {
    Search => member requests::search,
    Find => member requests::wide,
    RoomFiles => member requests::files,
}
