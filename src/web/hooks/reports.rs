//! Takes a report about alerts to a node. The request can be repeated at any node, so after a failover it begins again.

use std::time::Duration;

use chat_protocol::limits::LINE_BYTES_MAX;
use chat_protocol::paging::report::Report;
use chat_protocol::requests::StoredReport;
use chat_protocol::{ErrorCode, Refusal, request};
use tokio::time::{Instant, sleep};

use super::delivery::Hook;
use super::previous_release;
use crate::http_error::HttpError;

/// Maximum length of a part with its escapes. The rest of a line is for the request's other fields.
const PART_BYTES_MAX: usize = LINE_BYTES_MAX - 1024;

/// For so long after its first failure, a report begins again. The bridge leaves an unfit node within less time.
const REPEAT_FOR: Duration = Duration::from_secs(5);

const REPEAT_PAUSE: Duration = Duration::from_millis(250);

/// The session's rate limit has room for another request after this time.
const LAST_PART_PAUSE: Duration = Duration::from_millis(20);

impl Hook<'_> {
    /// Returns the node's answer; `None` if only a node of the previous release could take the report.
    ///
    /// # Errors
    /// If no node has stored the report.
    pub(super) async fn report(&self, report: &Report) -> Result<Option<StoredReport>, HttpError> {
        let json = serde_json::to_string(report).expect("plain data always becomes JSON");
        let mut deadline = None;
        loop {
            let error = match self.send_parts(&json).await {
                Ok(stored) => return Ok(Some(stored)),
                Err(refusal) if refusal.code == ErrorCode::UnknownType => {
                    if deadline.is_none() && self.gateway.wait_for_upgraded_node().await {
                        deadline = Some(Instant::now() + REPEAT_FOR);
                        continue;
                    }
                    match previous_release::show(self, report).await {
                        Ok(()) => return Ok(None),
                        Err(error) => error,
                    }
                }
                Err(refusal) => refusal.into(),
            };
            let deadline = *deadline.get_or_insert_with(|| Instant::now() + REPEAT_FOR);
            if error.refusal().code != ErrorCode::Unavailable || Instant::now() >= deadline {
                return Err(error);
            }
            sleep(REPEAT_PAUSE).await;
        }
    }

    /// It waits out the session's rate limit. Only the last part can reach the app's limit, which the sender has to hear of.
    async fn send_parts(&self, json: &str) -> Result<StoredReport, Refusal> {
        let mut offset = 0;
        loop {
            let part = first_part(&json[offset..]);
            let asked = request::ReportAlerts {
                room: self.room.clone(),
                offset,
                length: json.len(),
                json: part.to_owned(),
            };
            if offset + part.len() < json.len() {
                self.session.ask(asked).await?;
                offset += part.len();
                continue;
            }
            if offset > 0 {
                sleep(LAST_PART_PAUSE).await;
            }
            let stored = self.session.ask_once(asked).await?.stored;
            let message = "the node has not stored the report; try again";
            return stored.ok_or_else(|| Refusal::new(ErrorCode::Unavailable, message));
        }
    }
}

/// Returns the longest beginning that fits into a line. Compact JSON has no control characters, so only two characters
/// need an escape.
fn first_part(json: &str) -> &str {
    let mut escaped_bytes = 0;
    let end = json.bytes().position(|byte| {
        escaped_bytes += 1 + usize::from(matches!(byte, b'"' | b'\\'));
        escaped_bytes > PART_BYTES_MAX
    });
    &json[..json.floor_char_boundary(end.unwrap_or(json.len()))]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_part_fills_a_line_with_its_escapes_and_ends_between_characters() {
        for text in ["a", "\"", "\\", "\u{1}", "🔥", "é\""] {
            let json = serde_json::to_string(&text.repeat(LINE_BYTES_MAX)).unwrap();
            let escaped = serde_json::to_string(first_part(&json)).unwrap();
            let length = escaped.len() - 2;
            assert!(
                (PART_BYTES_MAX - 3..=PART_BYTES_MAX).contains(&length),
                "{text}"
            );
        }
        assert_eq!(first_part("{}"), "{}");
    }
}
