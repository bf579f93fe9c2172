//! The registers about an app's alerts. They are no facts, because facts stay in memory.
//!
//! | dummy user | holds |
//! |---|---|
//! | `0a`, group, start of the nonce, alert | a [`Record`]: this message shows this alert |
//! | `0e`, group, scope, `until` | an [`End`]: a monitor has reported a recovery |
//! | `0e`, group, start of the nonce | that a node has resolved this message's page, and not a person |
//! | `0g`, group, URL, alert | a [`History`] |
//! | `0g`, group, URL | [`LeftOut`] |
//!
//! Version 0.7.0 reads and writes only the rows `alert:firing` and `alert:nonce` of a record, and passes the others on.

use std::ops::Range;
use std::sync::LazyLock;

use super::constant;
use crate::requests::{AlertKey, Firing, is_hex};
use crate::soft::SoftRow;
use crate::{Nonce, Origin, Refusal, RoomKey, Seq, Ts, Uid, VersionVector};

const RECORD_PREFIX: &str = "0a";
const END_PREFIX: &str = "0e";
const GROUP_PREFIX: &str = "0g";

/// The store's index `firing_alerts` has the rows of records whose value is below `CLOSED`, or is odd and has `TIMED`.
const CLOSED: Seq = 1 << 60;
const TIMED: Seq = 1 << 62;

/// The dummy user has room for only the first digits of the message's nonce. A row has the others.
pub const NONCE_DIGITS: usize = 24;
const NONCE_HEAD_DIGITS: usize = 10;

/// An end's `until` is written in base 32, with digits that sort like their values.
const UNTIL_DIGITS: u32 = 9;

/// The bits of a [`LeftOut`] that hold its count.
const COUNT_BITS: u32 = 20;

/// The start and the sender. A closed record has `CLOSED` too, and one that 0.7.0 has closed nothing else.
static FIRING: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("alert:firing")));
static NONCE_TAIL: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("alert:nonce")));
static URL: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("alert:url")));
/// The time of the last report or of the closing, whichever is later. Its last bit is set for a report, and the one
/// before for a critical severity.
static LAST: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("alert:last")));
static ENDED: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("alert:ended")));
static GENERATION: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("alert:generation")));
static FELL: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("alert:fell")));
static LATEST: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("alert:latest")));
static LATEST_REPORTED: LazyLock<Origin> =
    LazyLock::new(|| constant(Origin::parse("alert:latest-reported")));
static LEFT_OUT: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("alert:left-out")));

/// One group of an app's alerts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct AlertGroup {
    /// A hash of the app and the sender's key for the group.
    pub key: AlertKey,
    pub room: RoomKey,
}

/// An alert that a message shows, and whose last news is that it fires.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record {
    pub firing: Firing,
    /// The URL that has reported it. Version 0.7.0 records none.
    pub url: Option<RecordedUrl>,
    /// The time of its last report. Version 0.7.0 records none.
    pub reported: Option<Ts>,
    /// Whether its last report had the severity `critical`.
    pub is_critical: bool,
    pub status: RecordStatus,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordedUrl {
    pub key: AlertKey,
    /// Whether that URL pages for the alert.
    pub pages: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecordStatus {
    Open,
    /// One node has closed it, and another has taken a later report for a repeat. So its message may have ended.
    ReportedAfterClosing,
    /// Version 0.7.0 has closed it, which is final. Its start and its sender are lost.
    ClosedUntimed,
}

/// A recovery. It ends the firings that it [covers](End::covers), unless they are reported after `at`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct End {
    /// The alert that has ended. For the end of a whole group, its `labels` are the [`End::whole_group`] of its sender.
    pub firing: Firing,
    /// It says nothing about firings that begin later.
    pub until: Ts,
    /// The time of the report.
    pub at: Ts,
}

/// The past of one alert at one URL, as far as it matters after its records are closed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct History {
    /// It grows whenever one of the records is closed.
    pub generation: u64,
    /// The time of the last event whose severity did not page, or 0.
    pub fell: Ts,
    /// A recovery leaves an [`End`] instead.
    pub latest: Option<ClosedFiring>,
}

/// The firing with the latest start among those that were closed without a recovery. It outdates the earlier ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClosedFiring {
    pub start: Ts,
    pub sender: u16,
    /// The time of its last report.
    pub reported: Ts,
}

/// How many alerts the last report at a URL has left out.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LeftOut {
    pub count: usize,
    pub at: Ts,
}

impl AlertGroup {
    pub fn new(app: &Uid, room: RoomKey, group: &AlertKey) -> AlertGroup {
        let key = AlertKey::of(&format!("{app} {}", group.as_str()));
        AlertGroup { key, room }
    }

    /// Returns the group to which the dummy user belongs.
    pub fn of_dummy(dummy: &str, room: &RoomKey) -> Option<AlertGroup> {
        let rest = [RECORD_PREFIX, END_PREFIX, GROUP_PREFIX]
            .into_iter()
            .find_map(|prefix| dummy.strip_prefix(prefix))?;
        let key = rest.get(..AlertKey::DIGITS)?.to_owned().try_into().ok()?;
        Some(AlertGroup {
            key,
            room: room.clone(),
        })
    }

    pub fn of_row(row: &SoftRow) -> Option<AlertGroup> {
        match row {
            SoftRow::Read { uid, room, .. } => AlertGroup::of_dummy(uid.as_str(), room),
            _ => None,
        }
    }

    /// Returns the dummy users of all its records.
    pub fn records(&self) -> Range<String> {
        with_prefix(self.dummy(RECORD_PREFIX, ""))
    }

    pub fn records_of(&self, message: &Nonce) -> Range<String> {
        with_prefix(self.dummy(RECORD_PREFIX, nonce_head(message)))
    }

    /// Returns the dummy users of those ends of `scope` that can cover a firing with this start.
    pub fn ends_of(&self, scope: &AlertKey, start: Ts) -> Range<String> {
        self.end_dummy(scope, start)..with_prefix(self.dummy(END_PREFIX, scope.as_str())).end
    }

    pub fn history_dummy(&self, url: &AlertKey, labels: &AlertKey) -> Uid {
        constant(Uid::parse(
            &(self.dummy(GROUP_PREFIX, url.as_str()) + labels.as_str()),
        ))
    }

    pub fn resolved_by_node_dummy(&self, message: &Nonce) -> Uid {
        constant(Uid::parse(&self.dummy(END_PREFIX, nonce_head(message))))
    }

    pub fn left_out_dummy(&self, url: &AlertKey) -> Uid {
        constant(Uid::parse(&self.dummy(GROUP_PREFIX, url.as_str())))
    }

    /// Returns the rows of a record. A reader ignores it until it has the last one.
    pub fn record_rows(&self, message: &Nonce, record: &Record) -> Vec<SoftRow> {
        let labels = &record.firing.labels;
        let row = |origin: &Origin, value| self.record_row(message, labels, origin, value);
        let url = record.url.as_ref().map(|url| {
            row(
                &URL,
                CLOSED | hex(url.key.as_str()) << 1 | Seq::from(url.pages),
            )
        });
        let reported = self.reported_row(message, record);
        let always = [
            row(&FIRING, pack(&record.firing)),
            row(&NONCE_TAIL, nonce_tail(message)),
        ];
        url.into_iter().chain(reported).chain(always).collect()
    }

    /// Returns the row with the record's last report, if it has a time.
    pub fn reported_row(&self, message: &Nonce, record: &Record) -> Option<SoftRow> {
        let value = timed(record.reported?) | Seq::from(record.is_critical) << 1 | 1;
        Some(self.record_row(message, &record.firing.labels, &LAST, value))
    }

    /// Returns the rows that close a record, unless it is reported at this time or later.
    pub fn closing_rows(&self, message: &Nonce, firing: &Firing, time: Ts) -> [SoftRow; 2] {
        let row = |origin: &Origin, value| self.record_row(message, &firing.labels, origin, value);
        [row(&LAST, timed(time)), row(&FIRING, CLOSED | pack(firing))]
    }

    /// Returns the rows with which 0.7.0 says that the message shows these alerts, or that they have ended.
    ///
    /// # Errors
    /// If the nonce is not one that a record can hold.
    pub fn untimed_rows(
        &self,
        message: &Nonce,
        alerts: &[Firing],
        is_firing: bool,
    ) -> Result<Vec<SoftRow>, Refusal> {
        if !is_hex(message.as_str(), NONCE_DIGITS) {
            return Err(Refusal::field("message", "needs 24 hexadecimal digits"));
        }
        let rows = alerts.iter().flat_map(|alert| {
            let row =
                |origin: &Origin, value| self.record_row(message, &alert.labels, origin, value);
            [
                row(&NONCE_TAIL, nonce_tail(message)),
                row(&FIRING, if is_firing { pack(alert) } else { CLOSED }),
            ]
        });
        Ok(rows.collect())
    }

    pub fn end_rows(&self, end: &End) -> [SoftRow; 2] {
        let dummy = constant(Uid::parse(&self.end_dummy(&end.firing.labels, end.until)));
        [
            self.row(dummy.clone(), &FIRING, pack(&end.firing)),
            self.row(dummy, &ENDED, end.at.0.unsigned_abs()),
        ]
    }

    pub fn generation_row(&self, url: &AlertKey, labels: &AlertKey, generation: u64) -> SoftRow {
        self.row(self.history_dummy(url, labels), &GENERATION, generation)
    }

    pub fn fell_row(&self, url: &AlertKey, labels: &AlertKey, time: Ts) -> SoftRow {
        self.row(
            self.history_dummy(url, labels),
            &FELL,
            time.0.unsigned_abs(),
        )
    }

    /// Returns the rows of a [`ClosedFiring`].
    pub fn latest_rows(&self, url: &AlertKey, firing: &Firing, reported: Ts) -> [SoftRow; 2] {
        let dummy = self.history_dummy(url, &firing.labels);
        [
            self.row(dummy.clone(), &LATEST, pack(firing)),
            self.row(dummy, &LATEST_REPORTED, reported.0.unsigned_abs()),
        ]
    }

    pub fn resolved_by_node_row(&self, message: &Nonce) -> SoftRow {
        self.row(self.resolved_by_node_dummy(message), &ENDED, 1)
    }

    pub fn left_out_row(&self, url: &AlertKey, left_out: LeftOut) -> SoftRow {
        let count = left_out.count.min(LeftOut::COUNT_MAX) as Seq;
        self.row(
            self.left_out_dummy(url),
            &LEFT_OUT,
            milliseconds(left_out.at) << COUNT_BITS | count,
        )
    }

    fn dummy(&self, prefix: &str, rest: &str) -> String {
        format!("{prefix}{}{rest}", self.key.as_str())
    }

    fn end_dummy(&self, scope: &AlertKey, until: Ts) -> String {
        let digit =
            |place: u32| char::from_digit((milliseconds(until) >> (5 * place)) as u32 % 32, 32);
        let mut dummy = self.dummy(END_PREFIX, scope.as_str());
        dummy.extend((0..UNTIL_DIGITS).rev().filter_map(digit));
        dummy
    }

    fn record_row(
        &self,
        message: &Nonce,
        labels: &AlertKey,
        origin: &Origin,
        value: Seq,
    ) -> SoftRow {
        let dummy = self.dummy(RECORD_PREFIX, nonce_head(message)) + labels.as_str();
        self.row(constant(Uid::parse(&dummy)), origin, value)
    }

    fn row(&self, uid: Uid, origin: &Origin, seq: Seq) -> SoftRow {
        SoftRow::Read {
            uid,
            room: self.room.clone(),
            origin: origin.clone(),
            seq,
        }
    }
}

impl Record {
    /// Returns the record with its message's nonce; `None` if it is closed, or has not arrived whole.
    pub fn read(dummy: &Uid, rows: &VersionVector) -> Option<(Nonce, Record)> {
        let (head, labels) = after_group(dummy)?.split_at_checked(NONCE_HEAD_DIGITS)?;
        let tail = rows.get(&NONCE_TAIL).checked_sub(CLOSED)?;
        let reported = match rows.get(&LAST).checked_sub(TIMED) {
            Some(last) if last % 2 == 0 => return None,
            last => last.map(|last| Ts((last >> 2) as i64)),
        };
        let firing = rows.get(&FIRING);
        let status = match firing {
            0 => return None,
            1..CLOSED => RecordStatus::Open,
            _ if reported.is_none() => return None,
            CLOSED => RecordStatus::ClosedUntimed,
            _ => RecordStatus::ReportedAfterClosing,
        };
        let url = rows.get(&URL).checked_sub(CLOSED).and_then(|url| {
            let key = format!("{:010x}", url >> 1).try_into().ok()?;
            Some(RecordedUrl {
                key,
                pages: url % 2 == 1,
            })
        });
        let record = Record {
            firing: unpack(labels, firing % CLOSED)?,
            url,
            reported,
            is_critical: rows.get(&LAST) & 0b10 != 0,
            status,
        };
        Some((Nonce::parse(&format!("{head}{tail:014x}")).ok()?, record))
    }

    /// Returns whether a node has ever closed the record.
    pub fn was_closed(rows: &VersionVector) -> bool {
        rows.get(&FIRING) >= CLOSED
    }

    /// Returns whether a row has this value that puts a record into the store's index.
    pub fn is_indexed(value: Seq) -> bool {
        value < CLOSED || (value >= TIMED && value % 2 == 1)
    }

    /// Returns the least value of an indexed row which says that an alert was reported at this time or later.
    pub fn reported_value(time: Ts) -> Seq {
        timed(time)
    }
}

impl End {
    pub fn whole_group(sender: u16) -> AlertKey {
        AlertKey::of(&format!("all alerts of {sender}"))
    }

    pub fn read(dummy: &Uid, rows: &VersionVector) -> Option<End> {
        let (scope, until) = after_group(dummy)?.split_at_checked(AlertKey::DIGITS)?;
        Some(End {
            firing: unpack(scope, rows.get(&FIRING))?,
            until: Ts(i64::from_str_radix(until, 32).ok()?.checked_mul(1000)?),
            at: Ts(Some(rows.get(&ENDED)).filter(|at| *at > 0)? as i64),
        })
    }

    /// Takes a firing in the end's scope. Alertmanager may move the start of an alert back, so the starts need not be equal.
    pub fn covers(&self, firing: &Firing) -> bool {
        if self.firing.labels != firing.labels {
            return self.until >= firing.start;
        }
        self.firing.has_same_start(firing)
            || (self.firing.sender == firing.sender && self.until > firing.start)
    }
}

impl LeftOut {
    pub const COUNT_MAX: usize = (1 << COUNT_BITS) - 1;

    pub fn read(rows: &VersionVector) -> LeftOut {
        let value = rows.get(&LEFT_OUT);
        LeftOut {
            count: (value % (1 << COUNT_BITS)) as usize,
            at: Ts((value >> COUNT_BITS) as i64 * 1000),
        }
    }
}

impl History {
    pub fn read(rows: &VersionVector) -> History {
        let latest = Some(rows.get(&LATEST)).filter(|packed| *packed > 0);
        History {
            generation: rows.get(&GENERATION),
            fell: Ts(rows.get(&FELL) as i64),
            latest: latest.and_then(|packed| {
                Some(ClosedFiring {
                    start: unpack_start(packed)?,
                    sender: packed as u16,
                    reported: Ts(rows.get(&LATEST_REPORTED) as i64),
                })
            }),
        }
    }
}

fn with_prefix(prefix: String) -> Range<String> {
    let end = format!("{prefix}~");
    prefix..end
}

fn after_group(dummy: &Uid) -> Option<&str> {
    dummy.as_str().get(RECORD_PREFIX.len() + AlertKey::DIGITS..)
}

fn nonce_head(message: &Nonce) -> &str {
    message
        .as_str()
        .get(..NONCE_HEAD_DIGITS)
        .unwrap_or_default()
}

fn nonce_tail(message: &Nonce) -> Seq {
    CLOSED | hex(&message.as_str()[NONCE_HEAD_DIGITS..])
}

fn hex(digits: &str) -> Seq {
    Seq::from_str_radix(digits, 16).expect("the digits were checked, and are at most 14")
}

fn milliseconds(time: Ts) -> Seq {
    Firing::storable(time).0.unsigned_abs() / 1000
}

fn timed(time: Ts) -> Seq {
    TIMED | time.clamp(Ts(0), Firing::START_MAX).0.unsigned_abs() << 2
}

fn pack(firing: &Firing) -> Seq {
    milliseconds(firing.start) << u16::BITS | Seq::from(firing.sender)
}

fn unpack(labels: &str, packed: Seq) -> Option<Firing> {
    Some(Firing {
        labels: labels.to_owned().try_into().ok()?,
        start: unpack_start(packed)?,
        sender: packed as u16,
    })
}

fn unpack_start(packed: Seq) -> Option<Ts> {
    ((packed >> u16::BITS) as i64).checked_mul(1000).map(Ts)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::RoomName;

    fn group() -> AlertGroup {
        let ops = RoomKey::Room(RoomName::parse("ops").unwrap());
        AlertGroup {
            key: "3f9a01c47e".to_owned().try_into().unwrap(),
            room: ops,
        }
    }

    fn firing() -> Firing {
        Firing {
            labels: "b27c90d1aa".to_owned().try_into().unwrap(),
            start: Ts(5000),
            sender: 7,
        }
    }

    fn merged(rows: &[SoftRow]) -> (Uid, VersionVector) {
        let mut merged = VersionVector::new();
        let mut dummy = None;
        for row in rows {
            if let SoftRow::Read {
                uid, origin, seq, ..
            } = row
            {
                merged.advance(origin, *seq);
                dummy = Some(uid.clone());
            }
        }
        (dummy.unwrap(), merged)
    }

    #[test]
    fn the_later_of_a_report_and_a_closing_wins_in_any_order() {
        let message = Nonce::parse("5f0c2a9e41b7d3688c1e0a47").unwrap();
        let url = Some(RecordedUrl {
            key: AlertKey::of("url"),
            pages: true,
        });
        let record = Record {
            firing: firing(),
            url,
            reported: Some(Ts(20)),
            is_critical: true,
            status: RecordStatus::Open,
        };
        let read_after = |others: &[SoftRow]| {
            let (dummy, rows) = merged(&[others, &group().record_rows(&message, &record)].concat());
            Record::read(&dummy, &rows)
        };
        assert_eq!(read_after(&[]), Some((message.clone(), record.clone())));
        assert_eq!(
            read_after(&group().closing_rows(&message, &firing(), Ts(21))),
            None
        );

        let (_, later) = read_after(&group().closing_rows(&message, &firing(), Ts(20))).unwrap();
        assert_eq!(
            (later.status, later.firing),
            (RecordStatus::ReportedAfterClosing, firing())
        );
        let (_, untimed) =
            read_after(&group().untimed_rows(&message, &[firing()], false).unwrap()).unwrap();
        assert_eq!(untimed.status, RecordStatus::ClosedUntimed);
    }

    #[test]
    fn a_record_has_the_rows_of_the_previous_release() {
        let message = Nonce::parse("5f0c2a9e41b7d3688c1e0a47").unwrap();
        let record = Record {
            firing: firing(),
            url: None,
            reported: None,
            is_critical: false,
            status: RecordStatus::Open,
        };
        let (dummy, rows) = merged(&group().record_rows(&message, &record));
        assert_eq!(dummy.as_str(), "0a3f9a01c47e5f0c2a9e41b27c90d1aa");
        assert_eq!(
            [rows.get(&FIRING), rows.get(&NONCE_TAIL)],
            [5 << 16 | 7, 1 << 60 | 0x00b7_d368_8c1e_0a47]
        );
    }

    #[test]
    fn an_end_is_found_for_the_firings_that_have_begun_by_then() {
        for until in [Ts(33_000), Ts(1_763_800_000_000_000), Firing::START_MAX] {
            let end = End {
                firing: firing(),
                until,
                at: Ts(9),
            };
            let (dummy, rows) = merged(&group().end_rows(&end));
            assert_eq!(End::read(&dummy, &rows), Some(end));
            let is_found = |start: Ts| {
                group()
                    .ends_of(&firing().labels, start)
                    .contains(&dummy.to_string())
            };
            assert!(is_found(until) && is_found(until - Duration::from_millis(1)));
            assert_eq!(
                is_found(until + Duration::from_millis(1)),
                until == Firing::START_MAX
            );
        }
    }
}
