//! The findings of `chat doctor`, as text and as JSON.

use std::fmt::Write;
use std::net::IpAddr;

use chat_protocol::counted;
use chat_protocol::text::clean;
use serde_json::json;

/// The topic of a finding, in the order of the report.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Topic {
    Node,
    Ports,
    Secret,
    Clocks,
    Disk,
    Versions,
    Alarms,
    Access,
    Backup,
    Address,
    Certificate,
    WebSocket,
    Uploads,
    Ssh,
    Irc,
    Owners,
    Failover,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Level {
    Ok,
    /// The chat works, but the operator should know.
    Warning,
    Problem,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Finding {
    pub level: Level,
    pub topic: Topic,
    pub text: String,
    /// The command or change that fixes it; it may have several lines.
    pub fix: Option<String>,
}

impl Finding {
    pub fn ok(topic: Topic, text: impl Into<String>) -> Finding {
        Finding {
            level: Level::Ok,
            topic,
            // Parts of it come from other machines.
            text: clean(&text.into(), false),
            fix: None,
        }
    }

    pub fn warning(topic: Topic, text: impl Into<String>, fix: impl Into<String>) -> Finding {
        Finding {
            level: Level::Warning,
            fix: Some(clean(&fix.into(), true)),
            ..Finding::ok(topic, text)
        }
    }

    /// Says which of a name's addresses the finding is about.
    pub fn at(self, address: IpAddr) -> Finding {
        Finding {
            text: format!("at {address}: {}", self.text),
            ..self
        }
    }

    pub fn problem(topic: Topic, text: impl Into<String>, fix: impl Into<String>) -> Finding {
        Finding {
            level: Level::Problem,
            ..Finding::warning(topic, text, fix)
        }
    }
}

impl Topic {
    fn name(self) -> &'static str {
        match self {
            Topic::Node => "node",
            Topic::Ports => "ports",
            Topic::Secret => "secret",
            Topic::Clocks => "clocks",
            Topic::Disk => "disk",
            Topic::Versions => "versions",
            Topic::Alarms => "alarms",
            Topic::Access => "access",
            Topic::Backup => "backup",
            Topic::Address => "address",
            Topic::Certificate => "certificate",
            Topic::WebSocket => "websocket",
            Topic::Uploads => "uploads",
            Topic::Ssh => "ssh",
            Topic::Irc => "irc",
            Topic::Owners => "owners",
            Topic::Failover => "failover",
        }
    }
}

impl Level {
    fn name(self) -> &'static str {
        match self {
            Level::Ok => "ok",
            Level::Warning => "warning",
            Level::Problem => "problem",
        }
    }
}

/// Returns a line for each finding, with its fix below. `chat` is how the operator runs this program.
pub(super) fn as_text(findings: &[Finding], chat: &str) -> String {
    let mut text = String::new();
    for finding in findings {
        let level = match finding.level {
            Level::Problem => "PROBLEM",
            level => level.name(),
        };
        let _ = writeln!(
            text,
            "{level:8} {:12} {}",
            finding.topic.name(),
            finding.text
        );
        for line in finding.fix.iter().flat_map(|fix| fix.lines()) {
            let _ = match line.strip_prefix("chat ") {
                Some(command) => writeln!(text, "{:21} → {chat} {command}", ""),
                None => writeln!(text, "{:21} → {line}", ""),
            };
        }
    }
    let count = |level: Level| {
        let found = findings.iter().filter(|finding| finding.level == level);
        counted(found.count(), level.name())
    };
    let _ = writeln!(
        text,
        "\n{}, {}",
        count(Level::Problem),
        count(Level::Warning)
    );
    text
}

pub(super) fn as_json(findings: &[Finding]) -> String {
    let findings = findings.iter().map(|finding| {
        let level = finding.level.name();
        let topic = finding.topic.name();
        json!({"level": level, "topic": topic, "text": finding.text, "fix": finding.fix})
    });
    format!("{}\n", json!({"findings": Vec::from_iter(findings)}))
}
