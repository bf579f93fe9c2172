//! Brief sessions that stay open for weeks, such as that of `chat tail --follow`.

use std::time::Duration;

use chat_protocol::presence::UserRecord;
use chat_protocol::time::days;
use chat_protocol::{Ts, Uid};

use super::Names;

/// The last-seen time of such a session's user is renewed when it is this old.
const RENEWED_AFTER: Duration = days(1);

impl Names {
    /// Keeps the token of a user with an open brief session from expiring. Returns the record that the caller must store.
    pub(crate) fn renew_brief(&mut self, uid: &Uid, now: Ts) -> Option<UserRecord> {
        let last_seen = self.brief_last_seen(uid, now);
        let known = self.users.get_mut(uid)?;
        if last_seen.since(known.record.last_seen) < RENEWED_AFTER {
            return None;
        }
        known.record.last_seen = last_seen;
        known.last_seen_stored = last_seen;
        Some(known.record.clone())
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::UserName;

    use super::*;
    use crate::online::names::Stay;
    use crate::online::presence::Presence;

    #[test]
    fn a_session_that_stays_open_is_seen_again_each_day_and_reserves_no_name() {
        let mut names = Names::default();
        let presence = Presence::new("n1", 1);
        let [logger, other] = ["logger", "other"].map(|uid| Uid::parse(uid).unwrap());
        let name = UserName::parse("logger").unwrap();
        let day = |day: u32| Ts(0) + (100 + day) * RENEWED_AFTER;
        let first = names
            .claim(&logger, &name, Stay::Brief, &presence, day(0))
            .unwrap();
        assert_eq!(names.renew_brief(&logger, day(1).just_before()), None);
        let renewed = names.renew_brief(&logger, day(29)).unwrap();
        assert_eq!(renewed.last_seen.since(first.last_seen), 29 * RENEWED_AFTER);
        assert!(names.check_free(&other, &name, &presence, day(29)).is_ok());
    }
}
