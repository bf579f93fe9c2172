//! Joins the parts of the reports that exceed a line.

use std::collections::HashMap;
use std::time::Duration;

use chat_protocol::paging::report::REPORT_BYTES_MAX;
use chat_protocol::time::SteadyTime;
use chat_protocol::{ErrorCode, Refusal, request};

use crate::online::presence::SessionId;

/// Maximum bytes of all unfinished reports.
const HELD_BYTES_MAX: usize = 2 * REPORT_BYTES_MAX;

/// A report is dropped if its next part takes longer.
const PART_WAIT: Duration = Duration::from_secs(30);

/// Each session's unfinished report, with the time of its last part.
#[derive(Default)]
pub(in crate::features::paging) struct Parts(HashMap<SessionId, (String, SteadyTime)>);

impl Parts {
    /// Returns the report's JSON once it is whole.
    ///
    /// # Errors
    /// `unavailable`, if the sender should begin again.
    pub(in crate::features::paging) fn add(
        &mut self,
        session: SessionId,
        part: request::ReportAlerts,
        now: SteadyTime,
    ) -> Result<Option<String>, Refusal> {
        self.drop_abandoned(now);
        let earlier = self.0.remove(&session).filter(|_| part.offset > 0);
        if part.length > REPORT_BYTES_MAX {
            return Err(Refusal::field(
                "length",
                format!("is more than {REPORT_BYTES_MAX}"),
            ));
        }
        if part.offset + part.json.len() > part.length {
            return Err(Refusal::field("json", "goes beyond the report's length"));
        }
        let mut json = earlier.map(|(json, _)| json).unwrap_or_default();
        if json.len() != part.offset {
            return Err(Refusal::new(
                ErrorCode::Unavailable,
                "this node lacks the earlier parts of the report: send it again",
            ));
        }
        json.push_str(&part.json);
        if json.len() == part.length {
            return Ok(Some(json));
        }
        if self.0.values().map(|(held, _)| held.len()).sum::<usize>() + json.len() > HELD_BYTES_MAX
        {
            return Err(Refusal::new(
                ErrorCode::Unavailable,
                "this node is busy with other large reports: send it again",
            ));
        }
        self.0.insert(session, (json, now));
        Ok(None)
    }

    pub(super) fn drop_abandoned(&mut self, now: SteadyTime) {
        self.0.retain(|_, (_, last)| now < *last + PART_WAIT);
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::RoomRef;

    use super::*;

    fn add(
        parts: &mut Parts,
        session: u64,
        offset: usize,
        length: usize,
        json: &str,
        second: u64,
    ) -> Result<Option<String>, ErrorCode> {
        let part = request::ReportAlerts {
            room: RoomRef::parse("ops").unwrap(),
            offset,
            length,
            json: json.to_owned(),
        };
        parts
            .add(
                SessionId(session),
                part,
                SteadyTime::after_start(Duration::from_secs(second)),
            )
            .map_err(|refusal| refusal.code)
    }

    #[test]
    fn a_report_is_whole_only_with_all_parts_of_its_session_in_time() {
        let parts = &mut Parts::default();
        for session in [1, 2] {
            assert_eq!(add(parts, session, 0, 4, "ab", 0), Ok(None));
        }
        assert_eq!(add(parts, 3, 2, 4, "cd", 0), Err(ErrorCode::Unavailable));
        assert_eq!(add(parts, 1, 2, 4, "cd", 29), Ok(Some("abcd".to_owned())));
        assert_eq!(add(parts, 2, 2, 4, "cd", 30), Err(ErrorCode::Unavailable));
    }

    #[test]
    fn too_long_reports_are_refused_and_unfinished_ones_are_bounded() {
        let parts = &mut Parts::default();
        assert_eq!(
            add(parts, 1, 0, REPORT_BYTES_MAX + 1, "a", 0),
            Err(ErrorCode::BadFrame)
        );
        assert_eq!(add(parts, 1, 0, 1, "ab", 0), Err(ErrorCode::BadFrame));
        let most = "a".repeat(REPORT_BYTES_MAX - 1);
        for session in [1, 2] {
            assert_eq!(add(parts, session, 0, REPORT_BYTES_MAX, &most, 0), Ok(None));
        }
        assert_eq!(add(parts, 3, 0, 9, "abc", 0), Err(ErrorCode::Unavailable));
        assert_eq!(add(parts, 3, 0, 3, "abc", 0), Ok(Some("abc".to_owned())));
    }
}
