//! Mentions: whom a text calls with `@`, by a name or a keyword. `chat_markup` finds the words, and this feature the people.
//!
//! | file | job |
//! |---|---|
//! | `named_people` | the people and groups that a text names, and the mentions that notify nobody |
//! | `filter` | the other direction: whose messages one user sees, and which of them mention the user |
//! | `recent_mentions` | whom an edit adds to a message's mentions |
//! | `uncalled` | the request by which a script learns of mentions that have notified nobody |
//!
//! `unread` counts mentions, and `notifications` sends them to phones.

mod filter;
mod named_people;
mod recent_mentions;
mod uncalled;

pub(crate) use self::filter::{MessageFilter, check_ignored, check_keywords};
pub(crate) use self::named_people::{
    can_be_notified, people_added_by_edit, people_named, people_named_in, uncalled_words,
    user_named,
};
pub(crate) use self::recent_mentions::RecentMentions;
use crate::handler::routes;

routes! {
    Uncalled => member uncalled::words,
}
