//! The IRCv3 capabilities that the gateway offers.

use chat_protocol::limits::TEXT_CHARS_MAX;

/// Maximum lines of a multiline batch from a client.
pub const MULTILINE_LINES_MAX: usize = 1_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Capability {
    AwayNotify,
    Batch,
    CapNotify,
    ChatHistory,
    EchoMessage,
    LabeledResponse,
    MessageTags,
    Multiline,
    MultiPrefix,
    ReadMarker,
    Redaction,
    Sasl,
    ServerTime,
    StandardReplies,
    UserhostInNames,
}

const NAMES: [(Capability, &str); 15] = [
    (Capability::AwayNotify, "away-notify"),
    (Capability::Batch, "batch"),
    (Capability::CapNotify, "cap-notify"),
    (Capability::ChatHistory, "draft/chathistory"),
    (Capability::Redaction, "draft/message-redaction"),
    (Capability::Multiline, "draft/multiline"),
    (Capability::ReadMarker, "draft/read-marker"),
    (Capability::EchoMessage, "echo-message"),
    (Capability::LabeledResponse, "labeled-response"),
    (Capability::MessageTags, "message-tags"),
    (Capability::MultiPrefix, "multi-prefix"),
    (Capability::Sasl, "sasl"),
    (Capability::ServerTime, "server-time"),
    (Capability::StandardReplies, "standard-replies"),
    (Capability::UserhostInNames, "userhost-in-names"),
];

/// The capabilities that a client has enabled.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Capabilities(u16);

impl Capabilities {
    pub fn has(self, capability: Capability) -> bool {
        self.0 & (1 << capability as u16) != 0
    }

    /// Applies the list of a `CAP REQ`. Returns `None` if it names an unknown capability.
    pub fn changed(self, request: &str) -> Option<Capabilities> {
        request.split_whitespace().try_fold(self, |enabled, word| {
            let name = word.strip_prefix('-').unwrap_or(word);
            let (capability, _) = NAMES.iter().find(|(_, known)| *known == name)?;
            let bit = 1 << *capability as u16;
            Some(Capabilities(if name == word {
                enabled.0 | bit
            } else {
                enabled.0 & !bit
            }))
        })
    }

    /// Returns the list for `CAP LIST`.
    pub fn list(self) -> String {
        let enabled = NAMES.iter().filter(|(capability, _)| self.has(*capability));
        Vec::from_iter(enabled.map(|(_, name)| *name)).join(" ")
    }
}

/// Returns the list for `CAP LS`. Only clients of version 302 understand values.
pub fn offered(with_values: bool) -> String {
    let entry = |(capability, name): &(Capability, &str)| match capability {
        Capability::Sasl if with_values => format!("{name}=PLAIN"),
        Capability::Multiline if with_values => {
            format!("{name}=max-bytes={TEXT_CHARS_MAX},max-lines={MULTILINE_LINES_MAX}")
        }
        _ => (*name).to_owned(),
    };
    Vec::from_iter(NAMES.iter().map(entry)).join(" ")
}
