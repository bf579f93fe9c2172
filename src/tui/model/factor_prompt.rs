//! The state of the prompt for the code of two-factor authentication.

use chat_client::Command;
use chat_protocol::password::Password;
use chat_protocol::requests::FactorSetup;

#[derive(Clone, Debug)]
pub(crate) struct FactorPrompt {
    pub purpose: FactorPurpose,
    /// Present while the user sets up an authenticator app.
    pub setup: Option<FactorSetup>,
    /// The instruction for the user, or the last error.
    pub why: String,
    pub typed: String,
}

/// The step for which the client needs the code.
#[derive(Clone, Debug)]
pub(crate) enum FactorPurpose {
    /// Repeats this sign-in.
    SignIn(Box<Command>),
    /// Replaces a lost password by this one.
    LostPassword(Password),
    /// Turning it on begins with the password, which the prompt takes in place of a code.
    Password,
    TurnOn(Option<Password>),
    TurnOff,
}

/// The state that the client keeps between a request with a password and the node's answer.
#[derive(Clone, Debug, Default)]
pub(crate) struct FactorExchange {
    /// The last such request.
    pub attempt: Option<FactorPurpose>,
    pub setup: Option<FactorSetup>,
    /// Whether the node has said that the next error is for want of a code.
    pub is_asked: bool,
    pub has_sent_code: bool,
}
