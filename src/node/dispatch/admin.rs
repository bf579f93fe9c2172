//! The requests `admin_list`, `admin_item` and `admin_change`: checks who may use each list and action, and names its handler.

use chat_protocol::admin::{
    Action, ChangeReport, FormValue, FormValues, ListName, RowDetails, Table,
};
use chat_protocol::{ErrorCode, Refusal, UserName, request};

use crate::features::paging::{
    calendar_link, expectations, page_actions, page_list, pausing, rotations, shifts,
};
use crate::features::{apps, audit, groups, people, retention, rooms, sign_in, status, team};
use crate::handler::admin::{
    Admin, Attempt, Outcome, Query, ShownForm, Stop, describe_forms, invalid, parse_room,
};
use crate::handler::routes;

/// A list in a change has at most this many names. Each can take a decision.
const NAMES_MAX: usize = 1_000;

impl Admin<'_> {
    async fn change(&self, asked: request::AdminChange) -> Result<ChangeReport, Refusal> {
        let mut values = asked.change;
        let mut form = ShownForm::take_from(&mut values)?;
        for value in values.0.values_mut() {
            if let FormValue::Names(names) = value {
                let split = names.iter().flat_map(|list| list.split(',')).map(str::trim);
                *names = split
                    .filter(|name| !name.is_empty())
                    .map(str::to_owned)
                    .collect();
            }
        }
        let mut is_confirmed = asked.confirm == Some(true);
        if let Some(shown) = &mut form
            && let Some((list, id)) = &shown.row
        {
            let row = Box::pin(self.details(*list, id)).await?;
            let sent = values.clone();
            shown.merge(&mut values, &row.actions)?;
            // The user has agreed to the values in the question. If somebody has changed one since, the node asks again.
            is_confirmed &= values == sent;
        }
        let action = values.parse()?;
        if !is_for_people_on_call(&action) {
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
            Action::CalendarLink { .. } => self.actor.require_password("have a calendar link")?,
            Action::PauseApp { .. } => self.actor.require_password("pause an app")?,
            // Each checks the page.
            Action::AcknowledgePage { .. }
            | Action::SnoozePage { .. }
            | Action::HandOverPage { .. }
            | Action::ResolvePage { .. } => {}
            _ => self.require_administrator()?,
        }
        if values
            .0
            .values()
            .any(|value| matches!(value, FormValue::Names(names) if names.len() > NAMES_MAX))
        {
            return Err(invalid(format!("a change takes at most {NAMES_MAX} names")));
        }
        let mut attempt = Attempt {
            admin: self,
            values,
            form,
            is_confirmed,
        };
        attempt.values = self.name_people_by_id(&action, &attempt)?;
        match Box::pin(run(&attempt, attempt.values.parse()?)).await {
            Ok(report) => Ok(report),
            Err(Stop::Unconfirmed(report)) => Ok(*report),
            Err(Stop::Refused(refusal)) => Err(match &attempt.form {
                Some(form) => form.relabel(refusal),
                None => refusal,
            }),
        }
    }

    /// Somebody else may take a name between the question and its confirmation.
    fn name_people_by_id(
        &self,
        action: &Action,
        attempt: &Attempt<'_>,
    ) -> Result<FormValues, Refusal> {
        let mut values = attempt.values.clone();
        for (key, value) in &mut values.0 {
            match (action, value) {
                (_, FormValue::Text(user)) if key == "user" => {
                    self.require_administrator()?;
                    *user = format!("={}", self.find_user(user)?.0);
                }
                (Action::MakeInviteOnly { .. }, FormValue::Names(names)) => {
                    *names = team::admin::guest_ids(self, names)?
                }
                (Action::ChangeMembers { .. }, FormValue::Names(names)) => {
                    let people = attempt.find_people(key, names)?;
                    *names = people.iter().map(|(uid, _)| format!("={uid}")).collect();
                }
                _ => {}
            }
        }
        Ok(values)
    }
}

/// External members can be on call too.
fn is_for_people_on_call(action: &Action) -> bool {
    matches!(
        action,
        Action::Cover { .. }
            | Action::Uncover { .. }
            | Action::CalendarLink { .. }
            | Action::AcknowledgePage { .. }
            | Action::SnoozePage { .. }
            | Action::HandOverPage { .. }
            | Action::ResolvePage { .. }
            | Action::PauseApp { .. }
    )
}

#[rustfmt::skip]
async fn run(attempt: &Attempt<'_>, action: Action) -> Outcome {
    match action {
        Action::SetRole { user, role } => people::admin::set_role(attempt, attempt.target(&user)?, role).await,
        Action::SetExternal { user, add, remove, until } => people::admin::set_external(attempt, attempt.target(&user)?, &add, &remove, &until).await,
        Action::RenameUser { user, name, free_old_name } => people::admin::rename(attempt, attempt.target_or_self(&user)?, &name, free_old_name).await,
        Action::Ban { user, reason } => people::admin::ban(attempt, attempt.target(&user)?, &reason).await,
        Action::Unban { user } => people::admin::unban(attempt, attempt.target(&user)?).await,
        Action::Erase { user } => people::admin::erase(attempt, attempt.target(&user)?).await,
        Action::Silence { user, minutes, reason } => people::admin::silence(attempt, attempt.target(&user)?, &minutes, &reason).await,
        Action::ResetPassword { user } => people::admin::reset_password(attempt, attempt.target(&user)?).await,
        Action::ResetTwoFactor { user } => people::admin::reset_two_factor(attempt, attempt.target(&user)?).await,
        Action::SignOut { user } => people::admin::sign_out(attempt, attempt.target(&user)?).await,

        Action::Invite { rooms, days, uses } => sign_in::admin::invite(attempt, &rooms, &days, &uses).await,
        Action::InviteExternal { rooms, until, days, uses } => sign_in::admin::invite_external(attempt, &rooms, &until, &days, &uses).await,
        Action::InviteTeam { replace } => sign_in::admin::team_link(attempt, replace).await,
        Action::RevokeInvitation { id } => sign_in::admin::revoke(attempt, id).await,

        Action::CreateRoom { room } => rooms::admin::create(attempt, parse_room(&room)?).await,
        Action::RenameRoom { room, name } => rooms::admin::rename(attempt, &parse_room(&room)?, &name).await,
        Action::ArchiveRoom { room } => rooms::admin::archive(attempt, &parse_room(&room)?).await,
        Action::UnarchiveRoom { room } => rooms::admin::unarchive(attempt, &parse_room(&room)?).await,
        Action::ChangeMembers { room, add, remove } => rooms::admin::change_members(attempt, &parse_room(&room)?, &add, &remove).await,
        Action::SetRoomRetention { room, days, now } => retention::admin::set_retention(attempt, Some(&parse_room(&room)?), &days, now).await,

        Action::SetGroup { name, members } => groups::admin::set(attempt, &name, &members).await,
        Action::ChangeGroup { name, add, remove } => groups::admin::change(attempt, &name, &add, &remove).await,
        Action::DeleteGroup { name } => groups::admin::delete(attempt, &name).await,
        Action::RotateGroup { name, people, every, from, zone, escalate, then, hours, otherwise } => {
            rotations::rotate(attempt, &name, &people, &rotations::Options { every, from, zone, escalate, then, hours, otherwise }).await
        }
        Action::StopRotation { name } => rotations::stop(attempt, &name).await,
        Action::Cover { name, person, from, until, zone } => rotations::covers::add(attempt, &name, &person, &from, &until, &zone).await,
        Action::Uncover { name, number } => rotations::covers::remove(attempt, &name, &number).await,
        Action::CalendarLink { replace } => calendar_link::show(attempt, replace).await,

        Action::AcknowledgePage { id, deferred_at } => page_actions::acknowledge(attempt, &id, &deferred_at).await,
        Action::SnoozePage { id, until } => page_actions::snooze(attempt, &id, &until).await,
        Action::HandOverPage { id, person } => page_actions::hand_over(attempt, &id, &person).await,
        Action::ResolvePage { id } => page_actions::resolve(attempt, &id).await,

        Action::CreateApp { name, rooms, kind } => apps::admin::create(attempt, UserName::parse(name.trim()).map_err(attempt.in_field("name"))?, &rooms, kind).await,
        Action::ReplaceToken { name } => apps::admin::replace(attempt, UserName::parse(&name)?).await,
        Action::ChangeAppRooms { name, add, remove } => apps::admin::change_rooms(attempt, UserName::parse(&name)?, &add, &remove).await,
        Action::RevokeApp { name } => apps::admin::revoke(attempt, &UserName::parse(&name)?).await,
        Action::ExpectHeartbeat { name, every, urgent } => expectations::expect(attempt, &UserName::parse(&name)?, &every, &urgent).await,
        Action::PauseApp { name, until, from, matching } => pausing::pause(attempt, &name, &until, &from, &matching).await,

        Action::SetTeamName { name } => team::admin::set_name(attempt, name).await,
        Action::SetTeamRooms { rooms } => team::admin::set_rooms(attempt, &rooms).await,
        Action::SetTeamRetention { days, now } => retention::admin::set_retention(attempt, None, &days, now).await,
        Action::OpenChat {} => team::admin::open(attempt).await,
        Action::MakeInviteOnly { keep } => team::admin::make_invite_only(attempt, &keep).await,
        Action::AllowOfflineCopies { on } => team::admin::allow_offline_copies(attempt, on).await,
        Action::RequireTwoFactor { on } => team::admin::require_two_factor(attempt, on).await,
    }
}

impl Admin<'_> {
    async fn list(&self, asked: request::AdminList) -> Result<Table, Refusal> {
        let list = asked.list;
        let query = Query::new(asked)?;
        if self.is_app() && !matches!(list, ListName::Shifts | ListName::Pages) {
            return Err(Refusal::new(
                ErrorCode::Forbidden,
                "an app can list only pages and shifts",
            ));
        }
        match list {
            // A member sees these rooms in every client.
            ListName::Rooms => {
                self.reject_external()?;
                self.actor.require_password("list rooms here")?;
            }
            other => self.check_may_read(other)?,
        }
        let mut table = match list {
            ListName::People => people::admin::list(self, query).await,
            ListName::Invitations => sign_in::admin::list(self, query),
            ListName::Rooms => rooms::admin::list(self, &query).await,
            ListName::Groups => groups::admin::list(self, &query),
            ListName::Shifts => shifts::list(self, query),
            ListName::Pages => page_list::list(self, query).await,
            ListName::Apps => apps::admin::list(self, query).await,
            ListName::AuditLog => audit::admin::list(self, query),
            ListName::Settings => team::admin::settings(self, &query),
            ListName::Status => status::admin::status(self, &query).await,
        }?;
        describe_forms(&mut table.actions, None);
        Ok(table)
    }

    async fn item(
        &self,
        request::AdminItem { list, id, .. }: request::AdminItem,
    ) -> Result<RowDetails, Refusal> {
        let mut row = self.details(list, &id).await?;
        describe_forms(&mut row.actions, Some((list, id)));
        Ok(row)
    }

    async fn details(&self, list: ListName, id: &str) -> Result<RowDetails, Refusal> {
        self.check_may_read(list)?;
        match list {
            ListName::People => people::admin::item(self, id).await,
            ListName::Invitations => sign_in::admin::item(self, id),
            ListName::Rooms => rooms::admin::item(self, id).await,
            ListName::Groups => groups::admin::item(self, id),
            ListName::Shifts => shifts::item(self, id),
            ListName::Pages => page_list::item(self, id).await,
            ListName::Apps => apps::admin::item(self, id).await,
            ListName::Settings => team::admin::setting(self, id),
            ListName::AuditLog | ListName::Status => {
                Err(invalid("the rows of this list have no details"))
            }
        }
    }

    /// Members see their own apps, and moderators the audit log of their private room. Those two lists check that,
    /// and the list of pages checks each room.
    fn check_may_read(&self, list: ListName) -> Result<(), Refusal> {
        if !matches!(list, ListName::Shifts | ListName::Pages) {
            self.reject_external()?;
        }
        match list {
            ListName::Apps => self.actor.require_password("have apps"),
            ListName::AuditLog | ListName::Pages => Ok(()),
            ListName::Shifts if self.is_app() => Ok(()),
            ListName::Shifts => self.actor.require_password("see who is on call"),
            _ => self.require_administrator(),
        }
    }
}

routes! {
    AdminList => admin Admin::list,
    AdminItem => admin Admin::item,
    AdminChange => admin Admin::change,
}
