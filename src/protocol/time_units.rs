//! Lengths of time in microseconds, the unit of [`Ts`](crate::Ts).

pub const MINUTE_US: i64 = 60 * 1_000_000;
pub const HOUR_US: i64 = 60 * MINUTE_US;
pub const DAY_US: i64 = 24 * HOUR_US;
