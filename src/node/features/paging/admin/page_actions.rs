//! The forms of a row in the list of pages. Each does what its request does.

use chat_protocol::admin::FieldKind::{Person, Text};
use chat_protocol::admin::{Action, Form};
use chat_protocol::requests::NEVER_DEFERRED;
use chat_protocol::{Refusal, Ts, Uid, request};

use super::page_list::{find, viewer};
use crate::features::paging::pages::UrgentState;
use crate::features::paging::requests::{acknowledging, deferring, messages};
use crate::handler::admin::{Admin, Attempt, Outcome, invalid, report};
use crate::handler::{RequestContext, RequestError};

pub(super) fn forms(admin: &Admin<'_>, viewer: &Uid, page: &UrgentState) -> Vec<Form> {
    let id = || page.urgent.id.to_string();
    let mut forms = Vec::new();
    if page.responders.may_acknowledge.contains(viewer) {
        if page.acknowledged_by.is_none() {
            let deferral = page.wait.deferral();
            let deferred_at = deferral.map_or(NEVER_DEFERRED, |deferral| deferral.at);
            let acknowledge = Action::AcknowledgePage {
                id: id(),
                deferred_at: deferred_at.0.to_string(),
            };
            forms.push(Form::new("Acknowledge", &acknowledge));
        }
        let snooze = Action::SnoozePage {
            id: id(),
            until: "30m".to_owned(),
        };
        let until = Text
            .field("until", "Ring again")
            .hint("Such as 30m, 2h or 08:00")
            .choices(["30m", "2h", "tomorrow"]);
        forms.push(Form::new("Snooze", &snooze).with(until));
        let others = page
            .responders
            .may_acknowledge
            .iter()
            .filter(|uid| *uid != viewer && admin.may_know(uid));
        let mut names = Vec::from_iter(others.map(|uid| admin.person_label(uid)));
        names.sort();
        let hand_over = Action::HandOverPage {
            id: id(),
            person: String::new(),
        };
        forms.push(
            Form::new("Hand over", &hand_over)
                .with(Person.field("person", "Who takes over").choices(names)),
        );
    }
    if admin
        .shared
        .paging()
        .may_resolve(&page.urgent, &page.responders, viewer)
    {
        forms.push(Form::new("Resolve", &Action::ResolvePage { id: id() }));
    }
    forms
}

pub(crate) async fn acknowledge(attempt: &Attempt<'_>, id: &str, deferred_at: &str) -> Outcome {
    let id = Some(find(attempt.admin, id).await?.page.id);
    let deferred_at = (!deferred_at.is_empty())
        .then(|| deferred_at.parse().map(Ts))
        .transpose()
        .map_err(|_| invalid("deferred_at is a time in microseconds"))?;
    acknowledging::acknowledge(session(attempt)?, request::Acknowledge { id, deferred_at })
        .await
        .map_err(refusal)?;
    Ok(report("Acknowledged the page."))
}

pub(crate) async fn snooze(attempt: &Attempt<'_>, id: &str, until: &str) -> Outcome {
    let admin = attempt.admin;
    let id = find(admin, id).await?.page.id;
    let until = deferring::parse_end(until, &admin.zone, admin.shared.now())
        .map_err(attempt.in_field("until"))?;
    admin
        .shared
        .paging()
        .snooze(&id, viewer(admin)?, until)
        .await?;
    Ok(report(format!(
        "Snoozed the page. Unless it ends, it rings again at {}.",
        admin.format_time(until)
    )))
}

pub(crate) async fn hand_over(attempt: &Attempt<'_>, id: &str, person: &str) -> Outcome {
    let admin = attempt.admin;
    let by = viewer(admin)?;
    let id = find(admin, id).await?.page.id;
    let to =
        deferring::find_receiver(admin.shared, by, person).map_err(attempt.in_field("person"))?;
    admin.shared.paging().hand_page_over(&id, by, &to).await?;
    let name = admin.person_label(&to);
    Ok(report(if admin.shared.paging().has_device(&to) {
        format!("Paged {name}. Without an answer, the page comes back to you.")
    } else {
        format!("Paged {name}, who has no notification device, so the page rings for you too.")
    }))
}

pub(crate) async fn resolve(attempt: &Attempt<'_>, id: &str) -> Outcome {
    let id = find(attempt.admin, id).await?.page.id;
    let request = request::Urgent {
        id,
        on: Some(false),
        continued: None,
    };
    messages::change(session(attempt)?, request)
        .await
        .map_err(refusal)?;
    Ok(report("Resolved the page."))
}

fn session<'a>(attempt: &Attempt<'a>) -> Result<&'a RequestContext, Refusal> {
    attempt
        .admin
        .session
        .ok_or_else(|| invalid("pages need your account"))
}

fn refusal(error: RequestError) -> Refusal {
    match error {
        RequestError::Refused(refusal) => refusal,
        RequestError::Store(error) => error.into(),
        RequestError::NotInRoom(_) => invalid("there is no such page"),
    }
}
