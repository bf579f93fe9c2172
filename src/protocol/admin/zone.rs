//! The time zone in which the node reads and writes a client's dates.

use jiff::tz::{Offset, TimeZone};
use serde::{Deserialize, Serialize};

use crate::Ts;
use crate::zones::find_zone;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct ClientZone {
    /// Such as `Europe/Berlin`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub name: Option<String>,
    /// Seconds east of UTC, for a node that does not know the name.
    pub offset: i32,
}

impl ClientZone {
    pub fn new(zone: &TimeZone, now: Ts) -> ClientZone {
        ClientZone {
            name: zone.iana_name().map(str::to_owned),
            offset: now
                .in_zone(zone)
                .map_or(0, |zoned| zoned.offset().seconds()),
        }
    }

    pub fn resolve(&self) -> TimeZone {
        let named = self.name.as_deref().and_then(find_zone);
        named.unwrap_or_else(|| {
            Offset::from_seconds(self.offset).map_or(TimeZone::UTC, TimeZone::fixed)
        })
    }
}
