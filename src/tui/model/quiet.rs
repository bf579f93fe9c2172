//! The quiet hours, in which the client does not notify the user.

use std::fmt;

const DAY_MINUTES: u16 = 24 * 60;

/// The hours of each day, in local time, without bell and notifications.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quiet {
    /// `from` and `until` are minutes since midnight; `until` is exclusive.
    from: u16,
    until: u16,
}

impl Quiet {
    /// Parses hours such as `22:00-07:00` or `22-7`.
    pub fn parse(text: &str) -> Option<Quiet> {
        let (from, until) = text.split_once(['-', '–'])?;
        let (from, until) = (minutes(from)?, minutes(until)?);
        (from != until).then_some(Quiet { from, until })
    }

    /// Returns whether the minute of the day is in these hours, which may span midnight.
    pub(crate) fn contains(self, minute: u16) -> bool {
        if self.from < self.until {
            (self.from..self.until).contains(&minute)
        } else {
            minute >= self.from || minute < self.until
        }
    }
}

impl fmt::Display for Quiet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let clock = |minutes: u16| (minutes / 60, minutes % 60);
        let ((from, past), (until, after)) = (clock(self.from), clock(self.until));
        write!(f, "{from:02}:{past:02}-{until:02}:{after:02}")
    }
}

fn minutes(text: &str) -> Option<u16> {
    let text = text.trim();
    let (hours, past) = text.split_once(':').unwrap_or((text, "0"));
    let digits = |text: &str| {
        let plain = text.len() <= 2 && text.bytes().all(|b| b.is_ascii_digit());
        plain.then(|| text.parse::<u16>().ok()).flatten()
    };
    let (hours, past) = (digits(hours)?, digits(past)?);
    (hours < 24 && past < 60).then(|| (hours * 60 + past) % DAY_MINUTES)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quiet_hours_may_go_past_midnight() {
        let night = Quiet::parse("22:00-07:00").unwrap();
        for (clock, quiet) in [
            ("21:59", false),
            ("22:00", true),
            ("23:59", true),
            ("00:00", true),
            ("06:59", true),
            ("07:00", false),
            ("12:00", false),
        ] {
            assert_eq!(night.contains(minutes(clock).unwrap()), quiet, "{clock}");
        }
        let lunch = Quiet::parse("12 – 13:30").unwrap();
        assert!(lunch.contains(12 * 60) && !lunch.contains(13 * 60 + 30) && !lunch.contains(0));
        assert_eq!(lunch.to_string(), "12:00-13:30");
        assert_eq!(Quiet::parse(&night.to_string()), Some(night));
    }

    #[test]
    fn invalid_quiet_hours_are_refused() {
        for text in [
            "", "22", "22-22", "24-7", "22:60-7", "+2-7", "2:-3", "a-b", "222-7",
        ] {
            assert_eq!(Quiet::parse(text), None, "{text}");
        }
    }
}
