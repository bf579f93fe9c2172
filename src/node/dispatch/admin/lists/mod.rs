//! The lists. Reading one changes nothing, and none contains a token, a code or the path of a webhook's URL.

mod apps;
mod audit_log;
mod groups;
mod invitations;
mod people;
mod rooms;
mod team;

use chat_protocol::admin::{Cell, FieldKind, FormField, ListName, RowDetails, Table};
use chat_protocol::{Refusal, counted, request};

pub(crate) use self::groups::find_group;
pub(super) use self::invitations::describe_invitation;
use super::filter::Query;
use super::{Admin, invalid};
use crate::features::paging::shifts;

const PRIVATE_ROOMS_NOTE: &str = "Private rooms are shown only to their members.";
/// The details of a row name this many people, devices or apps, and count the others.
const NAMES_MAX: usize = 100;

impl Admin<'_> {
    pub(in crate::dispatch) async fn list(
        &self,
        asked: request::AdminList,
    ) -> Result<Table, Refusal> {
        let list = asked.list;
        let query = Query::new(asked)?;
        match list {
            // A member sees these rooms in every client.
            ListName::Rooms => {
                self.reject_external()?;
                self.actor.require_password("list rooms here")?;
            }
            other => self.check_may_read(other)?,
        }
        match list {
            ListName::People => people::list(self, query).await,
            ListName::Invitations => invitations::list(self, query),
            ListName::Rooms => rooms::list(self, &query).await,
            ListName::Groups => groups::list(self, &query),
            ListName::Shifts => shifts::list(self, query),
            ListName::Apps => apps::list(self, query).await,
            ListName::AuditLog => audit_log::list(self, query),
            ListName::Settings => team::settings(self, &query),
            ListName::Status => team::status(self, &query).await,
        }
    }

    pub(in crate::dispatch) async fn item(
        &self,
        request::AdminItem { list, id, .. }: request::AdminItem,
    ) -> Result<RowDetails, Refusal> {
        self.check_may_read(list)?;
        match list {
            ListName::People => people::item(self, &id).await,
            ListName::Invitations => invitations::item(self, &id),
            ListName::Rooms => rooms::item(self, &id).await,
            ListName::Groups => groups::item(self, &id),
            ListName::Shifts => shifts::item(self, &id),
            ListName::Apps => apps::item(self, &id).await,
            ListName::Settings => team::setting(self, &id),
            ListName::AuditLog | ListName::Status => {
                Err(invalid("the rows of this list have no details"))
            }
        }
    }

    /// Members see their own apps, and moderators the audit log of their private room. Those two lists check that.
    fn check_may_read(&self, list: ListName) -> Result<(), Refusal> {
        if list != ListName::Shifts {
            self.reject_external()?;
        }
        match list {
            ListName::Apps => self.actor.require_password("have apps"),
            ListName::AuditLog => Ok(()),
            ListName::Shifts => self.actor.require_password("see who is on call"),
            _ => self.require_administrator(),
        }
    }
}

fn some_names(mut names: Vec<String>) -> Cell {
    names.sort_by_cached_key(|name| name.to_lowercase());
    if names.len() > NAMES_MAX {
        let others = names.split_off(NAMES_MAX).len();
        names.push(format!("and {others} more"));
    }
    Cell::Names(names)
}

fn retention_text(days: Option<u32>) -> String {
    days.map_or_else(|| "forever".to_owned(), |days| counted(days, "day"))
}

fn retention_field() -> FormField {
    FieldKind::Text
        .field("days", "Days to keep messages")
        .hint("A number such as 90, or forever")
}
