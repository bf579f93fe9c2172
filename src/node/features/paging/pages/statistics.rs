//! The line that sums up some pages, below their list and in the notice of a new shift.

use std::ops::Range;

use chat_protocol::{Ts, counted};
use jiff::tz::TimeZone;

use super::timeline::{Timeline, length_text};

/// A page that first rings outside these hours has come at night.
const DAY_HOURS: Range<i8> = 7..22;

/// Returns a text such as `5 pages · median 6 min to acknowledge · 1 escalated · 2 at night`.
pub(crate) fn summary<'a>(
    pages: impl Iterator<Item = &'a Timeline> + Clone,
    zone: &TimeZone,
) -> String {
    let count = pages.clone().count();
    let mut parts = vec![counted(count, "page")];
    let mut times = Vec::from_iter(pages.clone().filter_map(Timeline::time_to_answer));
    times.sort_unstable();
    if let Some(upper) = times.get(times.len() / 2) {
        let median = (times[(times.len() - 1) / 2] + *upper) / 2;
        parts.push(format!("median {} to acknowledge", length_text(median)));
    }
    if count > 0 {
        let escalated = pages.clone().filter(|page| page.has_escalated());
        parts.push(format!("{} escalated", escalated.count()));
        let is_night = |time: &Ts| {
            time.in_zone(zone)
                .is_some_and(|local| !DAY_HOURS.contains(&local.hour()))
        };
        let at_night = pages.filter_map(Timeline::first_rang).filter(is_night);
        parts.push(format!("{} at night", at_night.count()));
    }
    parts.join(" · ")
}
