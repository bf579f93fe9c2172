//! The options about alarms and nightly backups, which `chat-node` and `chat up` share.

use std::path::PathBuf;
use std::time::Duration;

use chat_common::timers::Timers;
use chat_node::health::{ALARM_MINUTE, AlarmRoom, HealthOptions};
use clap::Args;
use jiff::civil::Time;

use crate::cli::commands::backup::nightly::Schedule;
use crate::cli::process::process_id;

#[derive(Debug, Args)]
pub(crate) struct HealthArgs {
    /// Notify the owners of alarms in this room; `off` turns these messages off [default: by direct message]
    #[arg(long, value_name = "ROOM")]
    alarm_room: Option<AlarmRoom>,
    /// Write a verified backup to this folder each night; it contains the secret, so keep it private [default: none]
    #[arg(long, value_name = "DIR")]
    backup_dir: Option<PathBuf>,
    /// Time of the nightly backup, in this machine's time zone [default: 03:00]
    #[arg(long, value_name = "HH:MM", value_parser = time_of_day)]
    backup_at: Option<Time>,
    /// How many of these backups to keep [default: 7]
    #[arg(long, value_name = "COUNT", value_parser = clap::value_parser!(u16).range(1..))]
    backup_keep: Option<u16>,
    /// With an empty data folder, wait for another node or a restore instead of beginning a new chat
    #[arg(long)]
    pub expect_data: bool,
    /// Date new messages by the clock, even if that sorts them before messages that a wrong clock has dated in the future
    #[arg(long)]
    trust_clock: bool,
    /// For tests: the milliseconds that alarms take for a minute
    #[arg(long, value_name = "MS", hide = true, value_parser = clap::value_parser!(u64).range(100..=60_000))]
    alarm_minute: Option<u64>,
}

impl HealthArgs {
    pub(crate) fn options(&self) -> HealthOptions {
        HealthOptions {
            room: self.alarm_room.clone().unwrap_or_default(),
            process: process_id(),
            trusts_clock: self.trust_clock,
        }
    }

    /// Returns the timers with the change that `--alarm-minute` makes.
    pub(crate) fn set_timers(&self, timers: Timers) -> Timers {
        match self.alarm_minute {
            Some(ms) => timers.with(ALARM_MINUTE, Duration::from_millis(ms)),
            None => timers,
        }
    }

    pub(crate) fn backups(&self) -> Option<Schedule> {
        let folder = self.backup_dir.as_ref()?;
        Some(Schedule {
            folder: std::path::absolute(folder).unwrap_or_else(|_| folder.clone()),
            at: self.backup_at.unwrap_or(Time::constant(3, 0, 0, 0)),
            keep: self.backup_keep.map_or(7, usize::from),
            minute: self.set_timers(Timers::default()).get(ALARM_MINUTE),
        })
    }
}

fn time_of_day(text: &str) -> Result<Time, &'static str> {
    Time::strptime("%H:%M", text).map_err(|_| "expected a time such as 03:00")
}
