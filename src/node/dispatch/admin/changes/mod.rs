//! The changes. Each one first checks its input, returns early if there is nothing to do, asks if it cannot be undone or
//! widens access, and then calls the handler of the single request.

pub(crate) mod apps;
mod groups;
mod invitations;
mod people;
mod roles;
mod rooms;
mod team;

use chat_protocol::accounts::{UnconfirmedNode, UserRef};
use chat_protocol::admin::{Action, ChangeReport, Credential, FormValue, FormValues, Question};
use chat_protocol::fact::Rank;
use chat_protocol::times::parse_last_day;
use chat_protocol::{Refusal, RoomRef, Ts, Uid, UserName, request};

use super::{Admin, invalid, parse_room};
use crate::dispatch::accounts::{find_person, not_secure};
use crate::features::paging::{expectations, rotations};

/// A list in a change has at most this many names. Each can take a decision.
const NAMES_MAX: usize = 1_000;

/// One request for a change.
pub(crate) struct Attempt<'a> {
    pub admin: &'a Admin<'a>,
    values: FormValues,
    is_confirmed: bool,
}

/// Why a change was not made.
pub(crate) enum Stop {
    Refused(Refusal),
    Unconfirmed(Box<ChangeReport>),
}

pub(crate) type Outcome = Result<ChangeReport, Stop>;

/// The person whom a change is about.
struct Target {
    uid: Uid,
    name: UserName,
    rank: Rank,
}

impl Admin<'_> {
    pub(in crate::dispatch) async fn change(
        &self,
        asked: request::AdminChange,
    ) -> Result<ChangeReport, Refusal> {
        let action = asked.change.parse()?;
        let mut values = asked.change;
        for value in values.0.values_mut() {
            if let FormValue::Names(names) = value {
                let split = names.iter().flat_map(|list| list.split(',')).map(str::trim);
                *names = split
                    .filter(|name| !name.is_empty())
                    .map(str::to_owned)
                    .collect();
            }
        }
        if !matches!(action, Action::Cover { .. } | Action::Uncover { .. }) {
            self.reject_external()?;
        }
        match action {
            Action::CreateApp { .. }
            | Action::ReplaceToken { .. }
            | Action::ChangeAppRooms { .. }
            | Action::RevokeApp { .. } => self.actor.require_password("have apps")?,
            // The moderators of a private room may do these too, so each checks the room.
            Action::CreateRoom { .. }
            | Action::RenameRoom { .. }
            | Action::ArchiveRoom { .. }
            | Action::UnarchiveRoom { .. }
            | Action::ChangeMembers { .. }
            | Action::SetRoomRetention { .. } => {}
            Action::Cover { .. } | Action::Uncover { .. } => {
                self.actor.require_password("cover a shift")?
            }
            _ => self.require_administrator()?,
        }
        if values
            .0
            .values()
            .any(|value| matches!(value, FormValue::Names(names) if names.len() > NAMES_MAX))
        {
            return Err(invalid(format!("a change takes at most {NAMES_MAX} names")));
        }
        self.name_people_by_id(&action, &mut values)?;
        let action = values.parse()?;
        let is_confirmed = asked.confirm == Some(true);
        match Box::pin(run(
            &Attempt {
                admin: self,
                values,
                is_confirmed,
            },
            action,
        ))
        .await
        {
            Ok(report) => Ok(report),
            Err(Stop::Unconfirmed(report)) => Ok(*report),
            Err(Stop::Refused(refusal)) => Err(refusal),
        }
    }

    /// Somebody else may take a name between the question and its confirmation.
    fn name_people_by_id(&self, action: &Action, values: &mut FormValues) -> Result<(), Refusal> {
        for (key, value) in &mut values.0 {
            match (action, value) {
                (_, FormValue::Text(user)) if key == "user" => {
                    self.require_administrator()?;
                    *user = format!("={}", self.find_user(user)?.0);
                }
                (Action::MakeInviteOnly { .. }, FormValue::Names(names)) => {
                    *names = team::guest_ids(self, names)?
                }
                (Action::ChangeMembers { .. }, FormValue::Names(names)) => {
                    for name in names {
                        *name = format!("={}", find_person(self.shared, &UserRef::parse(name)?)?.0);
                    }
                }
                _ => {}
            }
        }
        Ok(())
    }
}

#[rustfmt::skip]
async fn run(attempt: &Attempt<'_>, action: Action) -> Outcome {
    match action {
        Action::SetRole { user, role } => roles::set_role(attempt, attempt.target(&user)?, role).await,
        Action::SetExternal { user, add, remove, until } => roles::set_external(attempt, attempt.target(&user)?, &add, &remove, &until).await,
        Action::RenameUser { user, name, free_old_name } => people::rename(attempt, attempt.target_or_self(&user)?, &name, free_old_name).await,
        Action::Ban { user, reason } => people::ban(attempt, attempt.target(&user)?, &reason).await,
        Action::Unban { user } => people::unban(attempt, attempt.target(&user)?).await,
        Action::Erase { user } => people::erase(attempt, attempt.target(&user)?).await,
        Action::Silence { user, minutes, reason } => people::silence(attempt, attempt.target(&user)?, &minutes, &reason).await,
        Action::ResetPassword { user } => people::reset_password(attempt, attempt.target(&user)?).await,
        Action::ResetTwoFactor { user } => people::reset_two_factor(attempt, attempt.target(&user)?).await,
        Action::SignOut { user } => people::sign_out(attempt, attempt.target(&user)?).await,

        Action::Invite { rooms, days, uses } => invitations::invite(attempt, &rooms, &days, &uses).await,
        Action::InviteExternal { rooms, until, days, uses } => invitations::invite_external(attempt, &rooms, &until, &days, &uses).await,
        Action::InviteTeam { replace } => invitations::team_link(attempt, replace).await,
        Action::RevokeInvitation { id } => invitations::revoke(attempt, id).await,

        Action::CreateRoom { room } => rooms::create(attempt, parse_room(&room)?).await,
        Action::RenameRoom { room, name } => rooms::rename(attempt, &parse_room(&room)?, &name).await,
        Action::ArchiveRoom { room } => rooms::archive(attempt, &parse_room(&room)?).await,
        Action::UnarchiveRoom { room } => rooms::unarchive(attempt, &parse_room(&room)?).await,
        Action::ChangeMembers { room, add, remove } => rooms::change_members(attempt, &parse_room(&room)?, &add, &remove).await,
        Action::SetRoomRetention { room, days, now } => team::set_retention(attempt, Some(&parse_room(&room)?), &days, now).await,

        Action::SetGroup { name, members } => groups::set(attempt, &name, &members).await,
        Action::ChangeGroup { name, add, remove } => groups::change(attempt, &name, &add, &remove).await,
        Action::DeleteGroup { name } => groups::delete(attempt, &name).await,
        Action::RotateGroup { name, people, every, from, zone, escalate, then, hours, otherwise } => {
            rotations::rotate(attempt, &name, &people, &rotations::Options { every, from, zone, escalate, then, hours, otherwise }).await
        }
        Action::StopRotation { name } => rotations::stop(attempt, &name).await,
        Action::Cover { name, person, from, until, zone } => rotations::covers::add(attempt, &name, &person, &from, &until, &zone).await,
        Action::Uncover { name, number } => rotations::covers::remove(attempt, &name, &number).await,

        Action::CreateApp { name, rooms, kind } => apps::create(attempt, UserName::parse(name.trim())?, &rooms, kind).await,
        Action::ReplaceToken { name } => apps::replace(attempt, UserName::parse(&name)?).await,
        Action::ChangeAppRooms { name, add, remove } => apps::change_rooms(attempt, UserName::parse(&name)?, &add, &remove).await,
        Action::RevokeApp { name } => apps::revoke(attempt, &UserName::parse(&name)?).await,
        Action::ExpectHeartbeat { name, every, urgent } => expectations::expect(attempt, &UserName::parse(&name)?, &every, &urgent).await,

        Action::SetTeamName { name } => team::set_name(attempt, name).await,
        Action::SetTeamRooms { rooms } => team::set_rooms(attempt, &rooms).await,
        Action::SetTeamRetention { days, now } => team::set_retention(attempt, None, &days, now).await,
        Action::OpenChat {} => team::open(attempt).await,
        Action::MakeInviteOnly { keep } => team::make_invite_only(attempt, &keep).await,
        Action::AllowOfflineCopies { on } => team::allow_offline_copies(attempt, on).await,
        Action::RequireTwoFactor { on } => team::require_two_factor(attempt, on).await,
    }
}

impl Attempt<'_> {
    /// Stops with the question, unless the user has confirmed it. Each line of `effects` is a paragraph.
    pub(crate) fn confirm(&self, button: &str, effects: &str) -> Result<(), Stop> {
        self.ask(button, effects, false)
    }

    /// See [`Question::severe`].
    fn confirm_severe(&self, button: &str, effects: &str) -> Result<(), Stop> {
        self.ask(button, effects, true)
    }

    fn ask(&self, button: &str, effects: &str, severe: bool) -> Result<(), Stop> {
        if self.is_confirmed {
            return Ok(());
        }
        let question = Some(Question {
            button: button.to_owned(),
            severe,
            change: self.values.clone(),
        });
        Err(Stop::Unconfirmed(Box::new(ChangeReport {
            question,
            ..report(effects)
        })))
    }

    fn target(&self, user: &str) -> Result<Target, Refusal> {
        let (uid, name) = self.admin.find_user(user)?;
        let rank = self
            .admin
            .shared
            .accounts
            .look(|accounts| accounts.rank(&uid));
        self.admin.actor.require_above(rank, name.as_str())?;
        Ok(Target { uid, name, rank })
    }

    fn target_or_self(&self, user: &str) -> Result<Target, Refusal> {
        let (uid, name) = self.admin.find_user(user)?;
        match self.admin.actor.user.clone() {
            Some((own, rank)) if own == uid => Ok(Target { uid, name, rank }),
            _ => self.target(user),
        }
    }

    fn find_people(&self, typed: &[String]) -> Result<Vec<(Uid, UserName)>, Refusal> {
        typed
            .iter()
            .map(|name| find_person(self.admin.shared, &UserRef::parse(name)?))
            .collect()
    }

    /// Call it before a change that answers with a credential.
    fn require_secure(&self) -> Result<(), Refusal> {
        let is_secure = self.admin.session.is_none_or(|session| session.is_secure);
        is_secure.then_some(()).ok_or_else(not_secure)
    }

    /// Returns `None` for an empty text, and the time 0 for `never`.
    fn last_day(&self, typed: &str) -> Result<Option<Ts>, Refusal> {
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

    fn access_period(&self, until: Option<Ts>) -> String {
        until.filter(|until| until.0 > 0).map_or_else(
            || "without an end date".to_owned(),
            |until| format!("until the end of {}", self.admin.format_day(until)),
        )
    }
}

impl Target {
    fn user(&self) -> UserRef {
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

fn with_link(text: impl AsRef<str>, code: Option<String>, url: Option<String>) -> ChangeReport {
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
fn line_with(introduction: &str, names: &[String]) -> String {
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

fn parse_rooms(typed: &[String]) -> Result<Vec<RoomRef>, Refusal> {
    typed.iter().map(|room| parse_room(room)).collect()
}

fn parse_number(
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
