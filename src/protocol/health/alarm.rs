//! An alarm: its kind, its subject, since when it lasts, and what to type.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::Ts;

/// Maximum characters of an alarm's text, which may quote another service.
const TEXT_CHARS_MAX: usize = 500;

const SMALL_PACKETS_FIX: &str = "ping -M do -s 1472 HOST     # on that machine, tries a packet of 1,500 bytes\n\
    lower the MTU on both machines, or fix the tunnel or the firewall between them";

/// A trouble that needs a person's attention.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Alarm {
    /// Programs decide by the kind, and never by the text.
    #[cfg_attr(test, ts(type = "string"))]
    pub kind: AlarmKind,
    /// It travels with the alarm, because the reader may not know the kind.
    pub level: AlarmLevel,
    /// The node or bridge that has the trouble; empty if it is the whole chat's.
    pub node: String,
    /// The subject of the alarm, such as another node or a webhook; otherwise the same as `node`.
    pub subject: String,
    /// When the trouble began.
    pub since: Ts,
    /// For people. No code decides by it.
    pub text: String,
    /// The command or change that fixes it. It may have several lines.
    pub fix: String,
    /// A link to the message that the alarm is about. `text` ends with it too.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(test, ts(optional))]
    pub link: Option<String>,
}

/// Two alarms with the same key are one trouble, whichever nodes report it.
pub type AlarmKey = (AlarmKind, String);

/// In the order of urgency.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum AlarmLevel {
    /// Something does not work.
    Alarm,
    /// Something works, but may soon fail.
    Warning,
    /// Nothing is wrong, but the setup could be better.
    Advice,
}

/// In the order in which alarms are listed: causes before their effects.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AlarmKind {
    /// Only small packets pass to another node or to NATS.
    SmallPackets,
    /// The node reaches no majority of the others.
    Isolated,
    /// A node is down.
    NodeDown,
    /// A bridge is down.
    BridgeDown,
    /// The node cannot write to its disk.
    CannotStore,
    /// The disk does not answer.
    StoreStalled,
    /// A background job has panicked.
    JobCrashed,
    /// The database is damaged.
    LogDamaged,
    /// A stored account change is damaged.
    DecisionDamaged,
    /// The data folder is empty, although the machine has had a chat. The node also raises `WaitsAsNew`, because it
    /// lets nobody in.
    DataMissing,
    /// The node lets nobody in. This kind and the next two say which data it has started with.
    WaitsAsNew,
    /// The node has restored data, and lets nobody in.
    WaitsAsRestored,
    /// The node has its own data, and lets nobody in.
    WaitsAfterRestart,
    /// The node serves a backup that no other node has confirmed.
    ServesBackup,
    /// The node deletes no expired messages at the moment.
    RetentionPaused,
    /// The node has no connection to another one, which is the subject.
    NoLink,
    /// NATS does not permit the node's subjects.
    NatsRefuses,
    /// The node has no connection to NATS.
    NatsUnreachable,
    /// No other node confirms messages in time.
    NoSecondCopy,
    /// Only one of the two engines reaches a node.
    OneEngineOnly,
    /// A program with another secret tries to connect.
    OtherSecret,
    /// A node or bridge is refused because of its version.
    TooOld,
    /// Two nodes have the same name.
    DuplicateName,
    /// Two nodes have different copies of one log.
    LogsDiffer,
    /// The data folder was set back to an earlier state.
    LogRolledBack,
    /// Nodes begin new logs too often.
    TooManyOrigins,
    /// A clock is wrong.
    Clock,
    /// The disk is nearly full.
    DiskLow,
    /// The nightly backup has failed.
    BackupFailed,
    /// A bridge's certificate has expired.
    CertificateExpired,
    /// A bridge cannot renew its certificate.
    CertificateNotRenewed,
    /// Single sign-on does not work.
    SignOnFails,
    /// Others can reach the chat, and nobody has decided whether it is to be open.
    OpenToStrangers,
    /// A group that is paged has no members.
    GroupEmpty,
    /// The person on call cannot be paged.
    OnCallUnreachable,
    /// The node does not know a time zone that the chat uses.
    UnknownTimeZone,
    /// An urgent message has reached nobody.
    NobodyPaged,
    /// The search index cannot be written.
    SearchFails,
    /// Notifications cannot be delivered.
    NotificationsFail,
    /// An outgoing webhook delivers nothing.
    WebhookStopped,
    /// An app sends faster than it may.
    AppRateLimited,
    /// Requests come through a proxy that is not trusted.
    UntrustedProxy,
    /// A link for one use was used twice.
    LinkUsedTwice,
    /// The provider of single sign-on has changed.
    IssuerChanged,
    /// A bridge's certificate expires soon.
    CertificateExpires,
    /// Backups were removed early for lack of space.
    BackupsRemoved,
    /// Storing a message takes long.
    SlowCommits,
    /// Passing a message on to clients takes long.
    SlowDeliveries,
    /// Many requests wait for the store.
    LongQueue,
    /// Another node lacks many events.
    PeerBehind,
    /// The node uses nearly a whole core.
    BusyProcessor,
    /// Requests were rejected by a rate limit.
    Throttling,
    /// Requests have failed with an internal error.
    InternalErrors,
    /// Nothing reads the program's log output.
    OutputBlocked,
    /// Only one of several machines has a bridge.
    SingleBridge,
    /// The kernel cannot confine SSH sessions.
    NoLandlock,
    /// A kind of a later version, or of an engine that is not built in.
    #[serde(other)]
    Other,
}

/// How many alarms there are of one kind. This much everybody may know.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct AlarmCount {
    #[cfg_attr(test, ts(type = "string"))]
    pub kind: AlarmKind,
    pub level: AlarmLevel,
    pub count: u32,
}

impl Alarm {
    /// Creates an alarm that has no node and no time yet.
    pub fn new(kind: AlarmKind, text: impl AsRef<str>) -> Alarm {
        Alarm {
            kind,
            level: kind.level(),
            node: String::new(),
            subject: String::new(),
            since: Ts(0),
            text: text.as_ref().chars().take(TEXT_CHARS_MAX).collect(),
            fix: kind.fix().to_owned(),
            link: None,
        }
    }

    /// Creates the alarm about a lost node.
    pub fn no_link(node: &str, address: &str) -> Alarm {
        let text = format!("there is no link to {node} ({address})");
        Alarm::new(AlarmKind::NoLink, text).about(node)
    }

    /// Names the subject, which tells this alarm from others of its kind.
    #[must_use]
    pub fn about(mut self, subject: impl Into<String>) -> Alarm {
        self.subject = subject.into();
        self
    }

    /// Replaces the usual advice for the alarm's kind.
    #[must_use]
    pub fn with_fix(mut self, fix: impl Into<String>) -> Alarm {
        self.fix = fix.into();
        self
    }

    /// Adds a link to the message that the alarm is about.
    #[must_use]
    pub fn with_link(mut self, link: String) -> Alarm {
        self.text += &format!("; see {link}");
        self.link = Some(link);
        self
    }

    /// Names the node or bridge that has the trouble. It is also the subject, unless there is one.
    #[must_use]
    pub fn at(mut self, node: &str) -> Alarm {
        node.clone_into(&mut self.node);
        if self.subject.is_empty() {
            node.clone_into(&mut self.subject);
        }
        self
    }

    /// Returns the key by which two reports of one trouble are recognised.
    pub fn key(&self) -> AlarmKey {
        (self.kind, self.subject.clone())
    }

    /// Returns the text behind the name of its node. It is not sanitized.
    pub fn line(&self) -> String {
        match self.node.as_str() {
            "" => self.text.clone(),
            node => format!("{node}: {}", self.text),
        }
    }
}

impl AlarmCount {
    pub fn of(alarms: &[Alarm]) -> Vec<AlarmCount> {
        let mut counts = BTreeMap::new();
        for alarm in alarms {
            *counts.entry((alarm.level, alarm.kind)).or_default() += 1;
        }
        let count = |((level, kind), count)| AlarmCount { kind, level, count };
        counts.into_iter().map(count).collect()
    }
}

impl AlarmLevel {
    /// Returns the name on the wire.
    pub fn name(self) -> &'static str {
        match self {
            AlarmLevel::Alarm => "alarm",
            AlarmLevel::Warning => "warning",
            AlarmLevel::Advice => "advice",
        }
    }
}

impl AlarmKind {
    /// Returns the name on the wire, such as `node_down`.
    pub fn name(self) -> String {
        let name = serde_json::json!(self);
        name.as_str().unwrap_or_default().to_owned()
    }

    /// Returns whether a node with this alarm lets nobody in, because it waits for the others.
    pub fn is_waiting(self) -> bool {
        use AlarmKind::{WaitsAfterRestart, WaitsAsNew, WaitsAsRestored};
        matches!(self, WaitsAsNew | WaitsAsRestored | WaitsAfterRestart)
    }

    /// Returns a few words for a heading.
    pub fn title(self) -> &'static str {
        use AlarmKind as K;
        match self {
            K::SmallPackets => "large packets lost (MTU)",
            K::Isolated => "node cut off",
            K::StoreStalled => "disk stalled",
            K::JobCrashed => "background job crashed",
            K::GroupEmpty => "group is empty",
            K::OnCallUnreachable => "on-call person cannot be paged",
            K::UnknownTimeZone => "unknown time zone",
            K::SearchFails => "search fails",
            K::NobodyPaged => "nobody was paged",
            K::NodeDown => "node down",
            K::BridgeDown => "bridge down",
            K::CannotStore => "node cannot store",
            K::LogDamaged | K::DecisionDamaged => "database damaged",
            K::WaitsAsNew | K::WaitsAsRestored | K::WaitsAfterRestart => "node lets nobody in",
            K::DataMissing => "data folder is empty",
            K::ServesBackup => "node serves a backup",
            K::RetentionPaused => "retention paused",
            K::NoLink => "no connection between nodes",
            K::NatsRefuses => "refused by NATS",
            K::NatsUnreachable => "no connection to NATS",
            K::NoSecondCopy => "no second copy",
            K::OneEngineOnly => "node on one engine only",
            K::OtherSecret => "wrong secret",
            K::DuplicateName => "duplicate node name",
            K::LogsDiffer => "copies differ",
            K::LogRolledBack => "data folder set back",
            K::TooManyOrigins => "too many origins",
            K::Clock => "wrong clock",
            K::LongQueue | K::SlowCommits => "slow disk",
            K::DiskLow => "disk nearly full",
            K::BackupFailed => "backup failed",
            K::BackupsRemoved => "too little space for backups",
            K::CertificateExpired => "certificate expired",
            K::CertificateNotRenewed => "certificate not renewed",
            K::CertificateExpires => "certificate expires soon",
            K::SignOnFails => "single sign-on fails",
            K::OpenToStrangers => "chat is open to strangers",
            K::NotificationsFail => "notifications fail",
            K::WebhookStopped => "webhook stopped",
            K::AppRateLimited => "app sends too fast",
            K::UntrustedProxy => "proxy not trusted",
            K::LinkUsedTwice => "link used twice",
            K::IssuerChanged => "sign-on provider changed",
            K::TooOld => "version too old",
            K::SlowDeliveries => "slow deliveries",
            K::PeerBehind => "node behind",
            K::BusyProcessor => "processor busy",
            K::Throttling => "rate limit reached",
            K::InternalErrors => "internal errors",
            K::OutputBlocked => "log output blocked",
            K::SingleBridge => "only one bridge",
            K::NoLandlock => "SSH sessions not confined",
            K::Other => "other alarm",
        }
    }

    fn level(self) -> AlarmLevel {
        use AlarmKind as K;
        match self {
            K::SingleBridge | K::NoLandlock => AlarmLevel::Advice,
            K::CertificateExpires
            | K::BackupsRemoved
            | K::SlowCommits
            | K::SlowDeliveries
            | K::LongQueue
            | K::PeerBehind
            | K::BusyProcessor
            | K::Throttling
            | K::OutputBlocked
            | K::InternalErrors => AlarmLevel::Warning,
            _ => AlarmLevel::Alarm,
        }
    }

    /// Returns the usual advice. An alarm that knows better has its own.
    fn fix(self) -> &'static str {
        use AlarmKind as K;
        match self {
            K::CannotStore | K::DiskLow => {
                "chat machine files     # on that machine, shows what takes the space\n\
                 enlarge the disk, or delete old messages: see chat room retention --help"
            }
            K::LogDamaged | K::DecisionDamaged | K::LogsDiffer => {
                "follow \"A disk is damaged\" in BACKUP.md"
            }
            K::BackupsRemoved => "on that machine, enlarge the disk, or lower backup-keep",
            K::DataMissing => {
                "mount the missing volume and restart the node, or start another node of the chat\n\
                 chat restore FILE     # on that machine, if the data is lost\n\
                 chat machine forget all     # on that machine, begins a new, empty chat"
            }
            K::WaitsAsNew | K::WaitsAsRestored | K::WaitsAfterRestart | K::ServesBackup => {
                "start the other nodes\n\
                 chat machine forget all     # on its machine, if they are gone for good"
            }
            K::StoreStalled => {
                "dmesg | tail     # on that machine, shows errors of the disk\n\
                 check the storage behind it, and whether a snapshot has frozen the file system"
            }
            K::JobCrashed => {
                "journalctl -u chat-node -u chat-web     # on that machine, has the details for a bug report\n\
                 systemctl restart chat-node chat-web     # clears the alarm"
            }
            K::SearchFails => {
                "chat doctor     # on that machine, shows its disk; the index catches up by itself once it has room"
            }
            K::UnknownTimeZone => {
                "install or upgrade the package tzdata on that machine, and restart its node"
            }
            K::NobodyPaged | K::GroupEmpty | K::OnCallUnreachable => {
                "chat group     # shows who is on call\n\
                 put somebody on call whose /notify test works"
            }
            K::Isolated | K::RetentionPaused => {
                "chat doctor     # on that machine, finds the cause\n\
                 only if a node is gone for good: chat machine forget NAME"
            }
            K::SmallPackets => SMALL_PACKETS_FIX,
            K::OutputBlocked => "restart what reads the output, such as journald",
            K::NodeDown | K::NoLink => "chat doctor     # on that machine, finds the cause",
            K::NatsRefuses | K::NatsUnreachable | K::NoSecondCopy | K::OneEngineOnly => {
                "follow \"Watch and repair NATS\" in SCALE.md"
            }
            K::OtherSecret => {
                "give all nodes and bridges the same secret file (packages: /etc/chat/secret), and restart them"
            }
            K::TooOld => {
                "upgrade it, or stop it: see \"Upgrade from an earlier version\" in VERSIONS.md"
            }
            K::LinkUsedTwice => "chat audit-log",
            K::IssuerChanged => "chat signon",
            K::UntrustedProxy => "follow \"Use a proxy\" in HTTPS.md",
            K::AppRateLimited => {
                "slow the sender down, or raise --rate on all nodes\n\
                 chat app revoke NAME     # stops an app that is out of control"
            }
            K::DuplicateName => "give each node its own --name, and restart it",
            K::LogRolledBack => "systemctl restart chat-node     # there, clears the alarm",
            K::TooManyOrigins => "keep /dev/shm between the starts of the nodes",
            K::Clock => {
                "date -u     # on each machine, shows which clock is wrong\n\
                 timedatectl set-ntp true     # on that machine; its node follows within a minute\n\
                 systemctl restart chat-node     # if its clock is right, and the other machines are down"
            }
            K::CertificateExpired | K::CertificateNotRenewed | K::CertificateExpires => {
                "with --https, see why renewing fails: journalctl -u chat-web\n\
                 with --tls-cert, replace the files, then: systemctl reload chat-web"
            }
            K::SignOnFails => {
                "check the provider, --oidc-issuer and --oidc-secret-file, then: systemctl restart chat-web"
            }
            K::OpenToStrangers => {
                "chat team set --access invite-only\n\
                 chat team set --access open     # if it is meant to be open"
            }
            K::BridgeDown => "systemctl restart chat-web     # on that machine",
            K::SingleBridge => {
                "run a bridge on each machine: see \"Grow to three machines\" in SETUP.md"
            }
            K::NoLandlock => {
                "use Linux 5.13 or later, with landlock in /sys/kernel/security/lsm\n\
                 in a container, allow the system calls landlock_*"
            }
            K::SlowCommits
            | K::SlowDeliveries
            | K::LongQueue
            | K::PeerBehind
            | K::BusyProcessor => "top     # on that machine, shows what keeps it busy",
            K::BackupFailed
            | K::NotificationsFail
            | K::WebhookStopped
            | K::Throttling
            | K::InternalErrors
            | K::Other => "journalctl -u chat-node     # on that machine",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_alarm_of_a_later_version_keeps_its_level_and_its_words() {
        let line = r#"{"kind":"moon_wrong","level":"warning","node":"n2","subject":"moon","since":5,"text":"it is blue","fix":"wait"}"#;
        let alarm: Alarm = serde_json::from_str(line).unwrap();
        assert_eq!(
            (alarm.kind, alarm.level, alarm.line()),
            (
                AlarmKind::Other,
                AlarmLevel::Warning,
                "n2: it is blue".to_owned()
            )
        );
    }
}
