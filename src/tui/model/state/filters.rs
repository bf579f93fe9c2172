//! Which messages the user hides, and which count as mentions.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::model::ignored::IgnoredUsers;

#[derive(Clone, Debug, Default)]
pub(crate) struct Filters {
    /// Muted rooms. In them, only mentions of this user count as unread.
    pub muted: BTreeSet<String>,
    /// Users whose messages the client hides.
    pub ignored: IgnoredUsers,
    /// A message that contains one of these words counts as a mention of the user.
    pub keywords: Arc<[String]>,
}
