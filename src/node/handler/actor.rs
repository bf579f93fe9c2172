//! The person who requests a change, and the checks of their rank.

use chat_protocol::fact::{Author, Rank};
use chat_protocol::{Refusal, Uid};

use super::context::RequestContext;
use super::refusals::forbidden;

/// The person who requests a change: a user with a rank, or somebody at a shell on the node's machine.
#[derive(Clone, Debug)]
pub struct Actor {
    /// `None` for somebody at a shell on the node's machine, who may do everything.
    pub(crate) user: Option<(Uid, Rank)>,
}

impl Actor {
    /// Returns the actor for a request from a shell on the node's machine.
    pub fn at_machine() -> Actor {
        Actor { user: None }
    }

    /// Returns the actor for a request of a signed-in user.
    pub(crate) fn of(context: &RequestContext) -> Actor {
        let uid = context.user.uid.clone();
        let rank = context.shared.accounts.read(|accounts| accounts.rank(&uid));
        Actor {
            user: Some((uid, rank)),
        }
    }

    pub(crate) fn uid(&self) -> Option<&Uid> {
        self.user.as_ref().map(|(uid, _)| uid)
    }

    /// A shell may do what an owner may.
    pub(crate) fn rank(&self) -> Rank {
        self.user.as_ref().map_or(Rank::Owner, |(_, rank)| *rank)
    }

    pub(crate) fn author(&self) -> Author {
        match self.user.clone() {
            Some((uid, rank)) => Author::Rank { uid, rank },
            None => Author::Machine,
        }
    }

    /// Chooses the advice that the person can follow: only a shell is told of commands and their options.
    pub(crate) fn advice<T>(&self, in_client: T, at_shell: T) -> T {
        if self.user.is_some() {
            in_client
        } else {
            at_shell
        }
    }

    /// Checks that the person has at least this rank.
    ///
    /// # Errors
    /// `forbidden`.
    pub(crate) fn require(&self, least: Rank, what: &str) -> Result<(), Refusal> {
        match &self.user {
            Some((_, rank)) if *rank < least => {
                let who = match least {
                    Rank::Owner => "an owner",
                    _ => "an administrator",
                };
                Err(forbidden(format!("only {who} can {what}")))
            }
            Some(_) | None => Ok(()),
        }
    }

    /// Checks that the person has a password, or uses a shell on the node's machine.
    ///
    /// # Errors
    /// `forbidden`.
    pub(crate) fn require_password(&self, what: &str) -> Result<(), Refusal> {
        match &self.user {
            Some((_, Rank::Guest)) => Err(forbidden(format!(
                "only people with a password can {what}: choose one first"
            ))),
            Some(_) | None => Ok(()),
        }
    }

    /// Checks that the actor outranks the request's target user. `other` is the target's rank, and `name` is the
    /// target's name.
    ///
    /// # Errors
    /// `forbidden`.
    pub(crate) fn require_above(&self, other: Rank, name: &str) -> Result<(), Refusal> {
        match &self.user {
            Some((_, rank)) if *rank <= other => Err(forbidden(format!(
                "you can do this only to people with a lower role than yours, so not to {name}"
            ))),
            Some(_) | None => Ok(()),
        }
    }
}
