//! The lists of rooms that clients show: a user's own, those to browse, and the archived ones.
//!
//! They stand apart from `rooms`, because they need what `unread` knows of a user. `requests` has the handlers, and `selection`
//! chooses the rooms of one answer.

mod requests;
mod selection;

use crate::handler::routes;

routes! {
    Rooms => member requests::rooms,
    ListRooms => member requests::list,
    BrowseRooms => member requests::browse,
    ArchivedRooms => actor requests::archived,
}
