//! The changes to on-call schedules, heartbeats and pages. Each has the node's time as `at`, because the time of its fact may be
//! later, after a clock has been ahead.

use serde::{Deserialize, Serialize};

use crate::{Ts, Uid};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ScheduleChange {
    pub group: String,
    pub at: Ts,
    pub edit: ScheduleEdit,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ScheduleEdit {
    Rotate(Rotation),
    /// Ends the rotation and its covers.
    Stop,
    Cover {
        uid: Uid,
        from: Ts,
        until: Ts,
    },
    /// Removes this person's cover that was created at that time. Numbers would not do, because both sides of a partition
    /// give out the same ones.
    Uncover {
        uid: Uid,
        created: Ts,
    },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Rotation {
    pub people: Vec<Uid>,
    /// The index in `people` of the person who has the first shift.
    pub first: usize,
    /// The length of a shift, in calendar days.
    pub days: u32,
    /// The wall-clock time of the first shift, such as `2027-03-22T09:00:00`.
    pub from: String,
    /// The same moment, for a node that does not know the zone.
    pub start: Ts,
    pub zone: String,
    /// The seconds after which a page goes to more people; `None` for never.
    pub escalate_s: Option<u32>,
    /// The group's members until the first shift.
    pub members_before: Vec<Uid>,
    /// The group to which a page escalates, in place of the rest of the list.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub then: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub hours: Option<WorkingHours>,
}

/// The times of the week in which a rotation's own people are on call.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct WorkingHours {
    pub windows: Vec<Window>,
    /// The group that is on call at all other times.
    pub otherwise: String,
}

/// The same wall-clock times on some weekdays, in the rotation's zone.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Window {
    /// The days on which it begins, from Monday on.
    pub days: [bool; 7],
    /// In minutes from the midnight at which such a day begins.
    pub from: u16,
    /// The same, so it is above 1,440 for a window that passes midnight.
    pub until: u16,
}

impl Rotation {
    /// Returns the groups that it passes pages to.
    pub fn linked_groups(&self) -> impl Iterator<Item = &str> {
        let otherwise = self.hours.iter().map(|hours| hours.otherwise.as_str());
        otherwise.chain(self.then.as_deref())
    }
}

/// An app has to send a heartbeat this often, or else these people and groups are paged.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Expectation {
    pub at: Ts,
    pub every_s: u32,
    pub groups: Vec<String>,
    pub people: Vec<Uid>,
}

/// The reason for an urgent message.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PageCause {
    /// The groups that it names. It also pages the people who join them later.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<String>,
    /// It continues a message that nobody has answered, so it waits for each phone's next round.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub continued: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub overdue: Option<OverdueHeartbeat>,
    /// How long earlier pages had gone unanswered when it began. Its escalation counts that time too.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub waited_us: Option<i64>,
    /// It rings until it is acknowledged or resolved. Pages of the releases before 0.8.0 stopped after an hour.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub rings_on: bool,
    /// The group of the alerts that it is about, as in [`AlertGroup::key`](crate::register::alerts::AlertGroup::key).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub alerts: Option<crate::requests::AlertKey>,
    /// The people whom it names beside its groups.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub named: Vec<Uid>,
    /// It has begun during its app's pause with this [`Pause::created`], and first rings when that pause ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pause: Option<Ts>,
}

/// A snooze or a handover. The page is silent until `until`, and then rings for `to`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Deferral {
    pub by: Uid,
    /// Acknowledgements up to this time no longer count.
    pub at: Ts,
    pub to: Uid,
    pub until: Ts,
    /// The acknowledgements that its node knew of, the earliest first. They no longer count, whatever clock has dated them.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub replaced: Vec<Acknowledgement>,
}

impl Deferral {
    pub fn is_handover(&self) -> bool {
        self.by != self.to
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Acknowledgement {
    pub by: Uid,
    pub at: Ts,
}

/// A maintenance window. The app's pages that begin in it first ring at its end.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Pause {
    pub app: Uid,
    /// Identifies it among the app's pauses. A later change with the same time extends or ends it.
    pub created: Ts,
    /// `None` for a shell on the node's machine.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub by: Option<Uid>,
    pub from: Ts,
    pub until: Ts,
    /// The words that an alert must have. Without any, it covers all alerts, and the heartbeat.
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub matching: String,
}

/// The app has sent no heartbeat since `last`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct OverdueHeartbeat {
    pub app: Uid,
    pub last: Ts,
}
