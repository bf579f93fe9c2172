//! The changes to on-call schedules and heartbeats. Each has the node's time as `at`, because the time of its fact may be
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
}

/// An app has to send a heartbeat this often, or else these people and groups are paged.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Expectation {
    pub at: Ts,
    pub every_s: u32,
    pub groups: Vec<String>,
    pub people: Vec<Uid>,
}

/// The app has sent no heartbeat since `last`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct OverdueHeartbeat {
    pub app: Uid,
    pub last: Ts,
}
