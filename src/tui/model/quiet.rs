//! The quiet hours, in which the client does not notify the user.

use std::fmt;

use chat_protocol::Ts;
use chat_protocol::notify::QuietHours;
use jiff::tz::TimeZone;

/// The hours of each day without bell and notifications.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quiet {
    hours: QuietHours,
}

impl Quiet {
    /// Parses hours such as `22:00-07:00` or `22-7`.
    pub fn parse(text: &str) -> Option<Quiet> {
        QuietHours::parse(text).map(|hours| Quiet { hours })
    }

    pub(crate) fn contains(self, ts: Ts, zone: &TimeZone) -> bool {
        self.hours.end_after(ts, zone).is_some()
    }
}

impl fmt::Display for Quiet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.hours.fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quiet_hours_are_read_as_in_the_web_app() {
        let cases = include_str!("../../../tests/cases/alerts.json");
        let cases: serde_json::Value = serde_json::from_str(cases).unwrap();
        for case in cases["hours"].as_array().unwrap() {
            let hours =
                Quiet::parse(case["typed"].as_str().unwrap()).map(|hours| hours.to_string());
            assert_eq!(hours.as_deref(), case["hours"].as_str(), "{case}");
        }
    }
}
