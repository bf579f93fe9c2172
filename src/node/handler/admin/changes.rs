//! The tools for changes. A change first checks its input, returns early if there is nothing to do, asks if it cannot be
//! undone or widens access, and then calls the handler of the single request.

use chat_protocol::accounts::{UnconfirmedNode, UserRef};
use chat_protocol::admin::{ChangeReport, Credential, FormValues, Question};
use chat_protocol::fact::Rank;
use chat_protocol::times::parse_last_day;
use chat_protocol::{Refusal, RoomRef, Ts, Uid, UserName};

use super::forms::with_label;
use super::{Admin, ShownForm, invalid, parse_room};
use crate::handler::find_users::find_person;
use crate::handler::refusals::not_secure;

/// One request for a change.
pub(crate) struct Attempt<'a> {
    pub admin: &'a Admin<'a>,
    pub(crate) values: FormValues,
    /// `None` if the change comes from a command.
    pub(crate) form: Option<ShownForm>,
    pub(crate) is_confirmed: bool,
}

/// Why a change was not made.
pub(crate) enum Stop {
    Refused(Refusal),
    Unconfirmed(Box<ChangeReport>),
}

pub(crate) type Outcome = Result<ChangeReport, Stop>;

/// The person whom a change is about.
pub(crate) struct Target {
    pub(crate) uid: Uid,
    pub(crate) name: UserName,
    pub(crate) rank: Rank,
}

impl Attempt<'_> {
    /// Stops with the question, unless the user has confirmed it. Each line of `effects` is a paragraph.
    pub(crate) fn confirm(&self, button: &str, effects: &str) -> Result<(), Stop> {
        self.ask(button, effects, false)
    }

    /// See [`Question::severe`].
    pub(crate) fn confirm_severe(&self, button: &str, effects: &str) -> Result<(), Stop> {
        self.ask(button, effects, true)
    }

    pub(crate) fn ask(&self, button: &str, effects: &str, severe: bool) -> Result<(), Stop> {
        if self.is_confirmed {
            return Ok(());
        }
        let mut change = self.values.clone();
        if let Some(form) = &self.form {
            form.put_into(&mut change);
        }
        let question = Some(Question {
            button: button.to_owned(),
            severe,
            change,
        });
        Err(Stop::Unconfirmed(Box::new(ChangeReport {
            question,
            ..report(effects)
        })))
    }

    /// Returns a function that begins an error with the label of the field that has caused it, if the change comes from a form.
    pub(crate) fn in_field(&self, key: &str) -> impl Fn(Refusal) -> Refusal {
        let label = self.form.as_ref().and_then(|form| form.label_of(key));
        move |refusal| match label {
            Some(label) if !refusal.code.is_passing() => with_label(label, refusal),
            _ => refusal,
        }
    }

    /// Returns the name by which the user knows a field: its label in a form, or else the command's option.
    pub(crate) fn field_name(&self, key: &str) -> String {
        match self.form.as_ref().and_then(|form| form.label_of(key)) {
            Some(label) => format!("\"{label}\""),
            None => format!("--{key}"),
        }
    }

    pub(crate) fn target(&self, user: &str) -> Result<Target, Refusal> {
        let (uid, name) = self.admin.find_user(user)?;
        let rank = self
            .admin
            .shared
            .accounts
            .read(|accounts| accounts.rank(&uid));
        self.admin.actor.require_above(rank, name.as_str())?;
        Ok(Target { uid, name, rank })
    }

    pub(crate) fn target_or_self(&self, user: &str) -> Result<Target, Refusal> {
        let (uid, name) = self.admin.find_user(user)?;
        match self.admin.actor.user.clone() {
            Some((own, rank)) if own == uid => Ok(Target { uid, name, rank }),
            _ => self.target(user),
        }
    }

    /// `key` is that of the field with the names.
    pub(crate) fn find_people(
        &self,
        key: &str,
        typed: &[String],
    ) -> Result<Vec<(Uid, UserName)>, Refusal> {
        typed
            .iter()
            .map(|name| find_person(self.admin.shared, &UserRef::parse(name)?))
            .collect::<Result<_, _>>()
            .map_err(self.in_field(key))
    }

    /// Call it before a change that answers with a credential.
    pub(crate) fn require_secure(&self) -> Result<(), Refusal> {
        let is_secure = self.admin.session.is_none_or(|session| session.is_secure);
        is_secure.then_some(()).ok_or_else(not_secure)
    }

    /// Returns `None` for an empty text, and the time 0 for `never`.
    pub(crate) fn last_day(&self, typed: &str) -> Result<Option<Ts>, Refusal> {
        let now = self.admin.shared.now();
        match typed.trim().to_lowercase().as_str() {
            "" => Ok(None),
            "never" => Ok(Some(Ts(0))),
            typed => match parse_last_day(typed, &self.admin.zone, now) {
                Some(day) if day > now => Ok(Some(day)),
                Some(day) => Err(invalid(format!(
                    "{} is in the past",
                    self.admin.format_day(day)
                ))),
                None => Err(invalid(format!(
                    "cannot read the last day {typed}. Write a date such as 2027-03-31, or a time such as 30d or 1month"
                ))),
            },
        }
    }

    pub(crate) fn access_period(&self, until: Option<Ts>) -> String {
        until.filter(|until| until.0 > 0).map_or_else(
            || "without an end date".to_owned(),
            |until| format!("until the end of {}", self.admin.format_day(until)),
        )
    }
}

impl Target {
    pub(crate) fn user(&self) -> UserRef {
        UserRef::Uid(self.uid.clone())
    }
}

impl From<Refusal> for Stop {
    fn from(refusal: Refusal) -> Stop {
        Stop::Refused(refusal)
    }
}

pub(crate) fn report(text: impl AsRef<str>) -> ChangeReport {
    ChangeReport {
        lines: text.as_ref().lines().map(str::to_owned).collect(),
        ..ChangeReport::default()
    }
}

pub(crate) fn unchanged(state: impl std::fmt::Display) -> ChangeReport {
    report(format!("Nothing changed: {state}."))
}

pub(crate) fn with_link(
    text: impl AsRef<str>,
    code: Option<String>,
    url: Option<String>,
) -> ChangeReport {
    let link = code.map(|value| Credential {
        label: "Link".to_owned(),
        path: Some(format!("#code={value}")),
        value,
        url,
    });
    ChangeReport {
        credentials: Vec::from_iter(link),
        ..report(text)
    }
}

/// Returns a further line of a report that lists the names, or nothing if there are none.
pub(crate) fn line_with(introduction: &str, names: &[String]) -> String {
    match names {
        [] => String::new(),
        _ => format!("\n{introduction}: {}.", names.join(", ")),
    }
}

pub(crate) fn unconfirmed_line(nodes: &[UnconfirmedNode]) -> String {
    line_with(
        "These nodes have not confirmed the change, so it may not apply there until they reconnect",
        &Vec::from_iter(nodes.iter().map(|node| node.name.clone())),
    )
}

pub(crate) fn parse_rooms(typed: &[String]) -> Result<Vec<RoomRef>, Refusal> {
    typed.iter().map(|room| parse_room(room)).collect()
}

pub(crate) fn parse_number(
    typed: &str,
    what: &str,
    range: std::ops::RangeInclusive<u32>,
) -> Result<u32, Refusal> {
    let number = typed
        .trim()
        .parse()
        .ok()
        .filter(|number| range.contains(number));
    number.ok_or_else(|| {
        invalid(format!(
            "{what} must be a number from {} to {}",
            range.start(),
            range.end()
        ))
    })
}
