//! Snoozes pages and hands them over. Neither waits in the outbox: until a node confirms it, the page keeps ringing.

use chat_protocol::admin::ClientZone;
use chat_protocol::requests::{TypedRequest, Urgency, UrgentMessage, answer};
use chat_protocol::{MessageId, request};

use super::alerts;
use crate::model::outcome::Outcome;
use crate::model::state::State;

pub fn snooze(state: &mut State, ids: Vec<MessageId>, until: &str) -> Outcome {
    let count = ids.len();
    for id in ids {
        let request = request::Snooze {
            id,
            until: until.to_owned(),
            zone: Some(ClientZone::new(&state.zone, state.now)),
        };
        send(state, request, "not snoozed", count)?;
    }
    Ok(())
}

pub fn hand_over(state: &mut State, ids: Vec<MessageId>, name: &str) -> Outcome {
    let count = ids.len();
    for id in ids {
        let to = name.to_owned();
        send(
            state,
            request::HandOver { id, to },
            "not handed over",
            count,
        )?;
    }
    Ok(())
}

/// `count` is the number of pages that the same command changes.
fn send(
    state: &mut State,
    request: impl TypedRequest<Answer = answer::UrgentMessages>,
    not_done: &'static str,
    count: usize,
) -> Outcome {
    state
        .ask_node(request)
        .on_failure(move |state, failure| match failure.code {
            Some(_) => state.flash_news(format!("{not_done}: {}", failure.why)),
            // The node may have stored it before the connection was lost.
            None => state.flash_news(format!("maybe {not_done}: {}", failure.why)),
        })
        .then(move |state, answer| {
            if let Some(page) = answer.messages.first() {
                let named = alerts::name_among(page.name(), count);
                state.show_flash(format!("{}: {named}", outcome(state, page)));
            }
            alerts::apply(state, answer.messages)
        })
        .map_err(|why| format!("{not_done}: {why}"))
}

fn outcome(state: &State, page: &UrgentMessage) -> String {
    match (page.rings_at, page.state) {
        (Some(at), _) => state.format_time(at, "snoozed, rings again %a %H:%M"),
        (None, Urgency::Open) if page.handed_over_by.is_some() => {
            let names = Vec::from_iter(page.people.iter().map(|person| person.name.as_str()));
            format!("handed over, paging {}", names.join(", "))
        }
        (None, _) => page.state_text(),
    }
}
