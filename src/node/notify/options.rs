//! The operator's settings for notifications.

use std::str::FromStr;
use std::time::Duration;

use chat_protocol::notify::TargetKind;
use ipnet::IpNet;
use lettre::message::Mailbox;

use super::mail::MailServer;

/// Mail servers are slower than push services. Turns for mail last this many times as long.
pub const MAIL_PATIENCE: u32 = 6;

#[derive(Clone, Default)]
pub struct NotifyOptions {
    pub is_off: bool,
    /// The networks in which targets may lie although they are private, or not https on port 443.
    pub allow: Vec<IpNet>,
    /// The address at which push services can reach the operator.
    pub contact: Option<String>,
    pub mail: Option<MailOptions>,
    pub waits: Waits,
}

#[derive(Clone)]
pub struct MailOptions {
    pub server: MailServer,
    pub from: Mailbox,
}

/// All nodes of a cluster need the same waits. Tests shorten them.
#[derive(Clone, Copy, Debug)]
pub struct Waits {
    /// From a message to its push, if the person is offline or away.
    pub idle: Duration,
    /// The same if the person is online, and may yet see the message.
    pub active: Duration,
    /// From one node's turn to that of the next.
    pub turn: Duration,
    /// After a start or the return of a link, the time for other nodes' markers to arrive.
    pub settle: Duration,
    /// Between two pushes to a target about one room.
    pub room: Duration,
    /// The first pause after a failure.
    pub retry: Duration,
    /// The time for one request. It is less than a turn.
    pub request: Duration,
    /// Between two tests of a user.
    pub test: Duration,
    /// Between two messages of a room whose `@room` goes to targets.
    pub everybody: Duration,
    /// From a message to its mail.
    pub mail: Duration,
    /// Between two mails to a target.
    pub mail_gap: Duration,
    /// Between two rounds of an urgent message.
    pub urgent: Duration,
    /// Between two searches for reminders that are due.
    pub reminders: Duration,
}

impl NotifyOptions {
    pub fn kinds(&self) -> Vec<TargetKind> {
        let mut kinds = vec![TargetKind::Web, TargetKind::Ntfy, TargetKind::Mail];
        kinds.retain(|kind| self.offers(*kind));
        kinds
    }

    pub fn offers(&self, kind: TargetKind) -> bool {
        !self.is_off && (kind != TargetKind::Mail || self.mail.is_some())
    }
}

impl Default for Waits {
    fn default() -> Waits {
        let seconds = Duration::from_secs;
        Waits {
            idle: seconds(3),
            active: seconds(30),
            turn: seconds(10),
            settle: seconds(10),
            room: seconds(30),
            retry: seconds(10),
            request: seconds(5),
            test: seconds(10),
            everybody: seconds(600),
            mail: seconds(900),
            mail_gap: seconds(3600),
            urgent: seconds(300),
            reminders: seconds(10),
        }
    }
}

impl FromStr for Waits {
    type Err = String;

    /// Parses a list such as `idle=50,turn=500`, in milliseconds.
    fn from_str(text: &str) -> Result<Waits, String> {
        let mut waits = Waits::default();
        for item in text.split(',') {
            let wrong = || format!("{item} is not like idle=3000");
            let (name, ms) = item.split_once('=').ok_or_else(wrong)?;
            let wait = match name {
                "idle" => &mut waits.idle,
                "active" => &mut waits.active,
                "turn" => &mut waits.turn,
                "settle" => &mut waits.settle,
                "room" => &mut waits.room,
                "retry" => &mut waits.retry,
                "request" => &mut waits.request,
                "test" => &mut waits.test,
                "everybody" => &mut waits.everybody,
                "mail" => &mut waits.mail,
                "urgent" => &mut waits.urgent,
                "reminders" => &mut waits.reminders,
                "mail-gap" => &mut waits.mail_gap,
                _ => return Err(wrong()),
            };
            *wait = Duration::from_millis(ms.parse::<u32>().map_err(|_| wrong())?.into());
        }
        Ok(waits)
    }
}
