//! The requests with which a bridge of the previous release decides about alerts itself. They read and write the same
//! records as reports do, without a URL and a time.

use chat_protocol::cutting::cut_to_one_message;
use chat_protocol::register::alerts::AlertGroup;
use chat_protocol::requests::{AlertKey, AlertMessage, Firing, RECORDED_ALERTS_MAX, Urgency};
use chat_protocol::{
    Body, MessageId, Nonce, Refusal, RoomRef, Text, Ts, UserName, answer, request,
};

use super::messages;
use super::monitoring::check_is_app;
use crate::features::apps;
use crate::features::paging::alerts::open_firings;
use crate::handler::{RequestContext, RequestError};
use crate::store::{NewEvent, Reader, StoreError};

/// Maximum alerts in `open_alerts`, the newest. They fit into a frame, and are more than a report can list.
const LISTED_ALERTS_MAX: usize = 6_000;

pub(crate) async fn open_alerts(
    context: &RequestContext,
    asked: request::OpenAlerts,
) -> Result<answer::OpenAlerts, RequestError> {
    let shared = &context.shared;
    let group = alert_group(context, &asked.room, &asked.group)?;
    let app = context.user.uid.clone();
    let read = move |reader: &Reader| {
        let mut found = Vec::new();
        for (nonce, alerts) in open_firings(reader, &group)? {
            found.extend(
                reader
                    .readable_message(&MessageId::new(&app, &nonce))?
                    .map(|message| (message, alerts)),
            );
        }
        found.sort_by_key(|(message, _)| message.ts);
        Ok(found)
    };
    let seconds_since = |time: Ts| shared.now().offset_us(time) / 1_000_000;
    let mut messages = Vec::new();
    let mut unresolved = Vec::new();
    let mut count = 0;
    for (message, alerts) in shared.store.read(read).await?.into_iter().rev() {
        count += alerts.len();
        if count > LISTED_ALERTS_MAX {
            break;
        }
        let urgent = shared.accounts.urgent(&message.id).await?;
        let is_over = message.deleted || urgent.as_ref().is_some_and(|urgent| urgent.is_resolved());
        unresolved.extend(urgent.filter(|_| !is_over));
        messages.push(AlertMessage {
            nonce: message.nonce,
            alerts,
            urgency: is_over.then_some(Urgency::Resolved),
            age_s: Some(seconds_since(message.ts)),
            unchanged_s: Some(seconds_since(message.edited.unwrap_or(message.ts))),
        });
    }
    messages.reverse();
    for page in shared.paging().urgent_states(unresolved).await? {
        let nonce = page.urgent.id.nonce();
        if let Some(message) = messages.iter_mut().find(|known| known.nonce == nonce) {
            message.urgency = Some(page.state);
        }
    }
    Ok(answer::OpenAlerts { messages })
}

pub(crate) async fn record_alerts(
    context: &RequestContext,
    asked: request::RecordAlerts,
) -> Result<answer::Done, RequestError> {
    if asked.alerts.len() > RECORDED_ALERTS_MAX {
        return Err(
            Refusal::field("alerts", format!("has more than {RECORDED_ALERTS_MAX}")).into(),
        );
    }
    let group = alert_group(context, &asked.room, &asked.group)?;
    let rows = group.untimed_rows(&asked.message, &asked.alerts, asked.on)?;
    if asked.on
        || open_alerts_of(context, &group, &asked.message)
            .await?
            .is_empty()
    {
        count_write(context, &asked.message)?;
    }
    context.shared.store_rows(rows).await?;
    context.shared.paging().look_at_alerts([group]);
    Ok(answer::Done {})
}

/// The end of open alerts is not limited.
///
/// # Errors
/// `no_such_message`, if the message was deleted. Its alerts end all the same.
pub(crate) async fn end_alerts(
    context: &RequestContext,
    asked: request::EndAlerts,
) -> Result<answer::Done, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let group = alert_group(context, &asked.room, &asked.group)?;
    let mut text = Text::parse(&asked.text)?;
    shared.access().check_may_write(uid, &group.room)?;
    let alerts = open_alerts_of(context, &group, &asked.message).await?;
    if alerts.is_empty() {
        count_write(context, &asked.message)?;
    }
    let id = MessageId::new(uid, &asked.message);
    if let Some(replacement) = asked.replace {
        let sought = id.clone();
        let read = move |reader: &Reader| reader.readable_message(&sought);
        let present = shared.store.read(read).await?;
        let replaced = present.and_then(|message| replacement.apply(&message.text?));
        if let Some(replaced) = replaced {
            text = Text::parse(&cut_to_one_message(replaced))?;
        }
    }
    let edit = NewEvent {
        room: group.room.clone(),
        uid: uid.clone(),
        name: UserName::parse(&shared.named_user(uid).name)?,
        nonce: asked.nonce,
        body: Body::Edit {
            id: id.clone(),
            text,
        },
        after: None,
    };
    let edited = shared.store.reserve().await?.submit(edit).await;
    if !matches!(edited, Err(StoreError::NoSuchMessage)) {
        shared.copies(edited.as_ref().map_err(Clone::clone)?).await;
        messages::change(
            context,
            request::Urgent {
                id,
                on: Some(false),
                continued: Some(asked.continued),
            },
        )
        .await?;
    }
    shared
        .store_rows(group.untimed_rows(&asked.message, &alerts, false)?)
        .await?;
    shared.paging().look_at_alerts([group]);
    edited?;
    Ok(answer::Done {})
}

async fn open_alerts_of(
    context: &RequestContext,
    group: &AlertGroup,
    message: &Nonce,
) -> Result<Vec<Firing>, StoreError> {
    let group = group.clone();
    let mut open = context
        .shared
        .store
        .read(move |reader| open_firings(reader, &group))
        .await?;
    Ok(open.remove(message).unwrap_or_default())
}

fn alert_group(
    context: &RequestContext,
    room: &RoomRef,
    group: &AlertKey,
) -> Result<AlertGroup, RequestError> {
    let room = context.authorize_room(room)?;
    check_is_app(context)?;
    Ok(AlertGroup::new(&context.user.uid, room, group))
}

fn count_write(context: &RequestContext, message: &Nonce) -> Result<(), Refusal> {
    let shared = &context.shared;
    let user = &context.user;
    let id = MessageId::new(&user.uid, message);
    let write = (user.session, id);
    if !apps::is_app_write_counted(shared, &user.uid, &write) {
        apps::check_app_rate(shared, &user.uid)?;
    }
    apps::count_app_write(shared, &user.uid, write);
    Ok(())
}
